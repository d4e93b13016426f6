package dev.keelson.etcd.bolt;

import dev.keelson.etcd.bolt.PageWriter.Item;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Writes a database front to back, without going back in the output: a first pass over the buckets
 * measures them, a second one writes. Memory holds one page for each level of a tree.
 *
 * <p>The pages are: two meta pages, an empty freelist, the directory, then bucket after bucket.
 */
public final class BoltWriter {
  private static final int PAGE_SIZE = 4096;
  private static final long FREELIST = 2;
  private static final long DIRECTORY = 3;

  /**
   * A bucket and its place.
   *
   * @param root page of the tree's root, which is the last one written
   * @param end the page after its last one
   */
  private record Measured(BucketContent content, long root, long end) {
    byte[] name() {
      return content.name().getBytes(StandardCharsets.UTF_8);
    }

    Item entry() {
      var value = ByteBuffer.allocate(Layout.BUCKET).order(ByteOrder.LITTLE_ENDIAN);
      return new Item(Layout.BUCKET_ITEM, name(), value.putLong(root).putLong(0).array());
    }
  }

  private final List<Measured> buckets;
  private final long directoryBytes;
  private final long end;

  private BoltWriter(List<Measured> buckets, long directoryBytes, long end) {
    this.buckets = buckets;
    this.directoryBytes = directoryBytes;
    this.end = end;
  }

  /** Makes the first pass. */
  public static BoltWriter measured(List<BucketContent> buckets) throws IOException {
    List<BucketContent> sorted = sorted(buckets);
    long directoryBytes = Layout.HEADER;
    for (BucketContent bucket : sorted) {
      int name = bucket.name().getBytes(StandardCharsets.UTF_8).length;
      directoryBytes += Layout.ELEMENT + name + Layout.BUCKET;
    }
    long next = DIRECTORY + Layout.pages(directoryBytes, PAGE_SIZE);
    var measured = new ArrayList<Measured>();
    for (BucketContent bucket : sorted) {
      Measured place = measure(bucket, next);
      measured.add(place);
      next = place.end();
    }
    return new BoltWriter(List.copyOf(measured), directoryBytes, next);
  }

  private static List<BucketContent> sorted(List<BucketContent> buckets) {
    var sorted = new ArrayList<>(buckets);
    sorted.sort(
        (one, other) ->
            Arrays.compareUnsigned(
                one.name().getBytes(StandardCharsets.UTF_8),
                other.name().getBytes(StandardCharsets.UTF_8)));
    if (sorted.stream().map(BucketContent::name).distinct().count() < sorted.size()) {
      throw new IllegalArgumentException("two buckets have the same name");
    }
    return sorted;
  }

  private static Measured measure(BucketContent bucket, long start) throws IOException {
    var extent = new Extent(start);
    var division = new PageDivision(PAGE_SIZE, extent);
    bucket.forEachSize(division::add);
    division.finish();
    return new Measured(bucket, extent.last, extent.next);
  }

  /** Counts pages. */
  private static final class Extent implements PageDivision.PageConsumer {
    private long last;
    private long next;

    Extent(long start) {
      this.next = start;
    }

    @Override
    public void page(int level, int items, long bytes) {
      last = next;
      next += Layout.pages(bytes, PAGE_SIZE);
    }
  }

  /** The size of the database. */
  public long bytes() {
    return end * PAGE_SIZE;
  }

  /** Makes the second pass. */
  public void write(OutputStream out) throws IOException {
    var pages = new PageWriter(out, PAGE_SIZE);
    pages.meta(new MetaPage(PAGE_SIZE, DIRECTORY, FREELIST, end, 2));
    pages.meta(new MetaPage(PAGE_SIZE, DIRECTORY, FREELIST, end, 1));
    pages.emptyFreelist();
    pages.leaf(buckets.stream().map(Measured::entry).toList(), directoryBytes);
    for (Measured bucket : buckets) {
      var tree = new TreeWriter(bucket.content().name(), pages, PAGE_SIZE);
      bucket.content().forEach(tree);
      if (tree.finish() != bucket.root() || pages.next() != bucket.end()) {
        throw new IllegalStateException(
            "bucket " + bucket.content().name() + " changed after it was measured");
      }
    }
    pages.flush();
  }
}
