package dev.keelson.etcd.bolt;

import dev.keelson.etcd.bolt.PageWriter.Child;
import dev.keelson.etcd.bolt.PageWriter.Item;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Writes the items of a bucket as a tree, with the pages that {@link PageDivision} makes. */
final class TreeWriter implements ItemConsumer {
  private final String bucket;
  private final PageWriter pages;
  private final PageDivision division;

  /** What no page has taken yet. */
  private final List<Item> items = new ArrayList<>();

  private final List<List<Child>> children = new ArrayList<>();
  private byte[] previous = {};
  private long root;

  TreeWriter(String bucket, PageWriter pages, int pageSize) {
    this.bucket = bucket;
    this.pages = pages;
    this.division = new PageDivision(pageSize, this::write);
  }

  @Override
  public void item(byte[] key, byte[] value) throws IOException {
    // The empty key, which the format has not, is in no ascending order either.
    if (Arrays.compareUnsigned(previous, key) >= 0) {
      throw new IllegalArgumentException(
          "the keys of bucket " + bucket + " are not in ascending order");
    }
    if (key.length > Layout.MAX_KEY) {
      throw new IllegalArgumentException(
          "a key in bucket %s has %d bytes; the limit is %d"
              .formatted(bucket, key.length, Layout.MAX_KEY));
    }
    previous = key;
    division.add(key.length, value.length);
    items.add(new Item(0, key, value));
  }

  /** Writes what is pending, and returns the page of the root. */
  long finish() throws IOException {
    division.finish();
    return root;
  }

  private void write(int level, int count, long bytes) throws IOException {
    root = pages.next();
    byte[] first;
    if (level == PageDivision.LEAVES) {
      List<Item> own = items.subList(0, count);
      first = own.isEmpty() ? new byte[0] : own.getFirst().key();
      pages.leaf(own, bytes);
      own.clear();
    } else {
      List<Child> own = children.get(level - 1).subList(0, count);
      first = own.getFirst().key();
      pages.branch(own, bytes);
      own.clear();
    }
    if (children.size() == level) {
      children.add(new ArrayList<>());
    }
    children.get(level).add(new Child(first, root));
  }
}
