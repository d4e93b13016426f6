package dev.keelson.etcd.bolt;

import dev.keelson.etcd.bolt.Page.Element;
import java.io.IOException;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;

/**
 * Reads trees item by item, and holds them to what writers promise: no page is reached twice, keys
 * ascend, and a branch's keys part those of its children. So a damaged tree ends the reading in a
 * time that the size of the file limits.
 */
final class TreeReader {
  /** Takes the items of a tree. */
  @FunctionalInterface
  interface ElementConsumer {
    void element(Page page, Element element, byte[] key) throws IOException;
  }

  /** With two children in each branch, more pages than a file can have. */
  private static final int MAX_DEPTH = 40;

  private final PageSource source;
  private final BitSet reached = new BitSet();

  /** The last key read from the current tree. */
  private byte[] previous = {};

  /** The next key must not be below it. */
  private byte[] least = {};

  TreeReader(PageSource source) {
    this.source = source;
  }

  /** The leaf with the highest keys. */
  static Page lastLeaf(PageSource source, long root) throws IOException {
    Page page = source.page(root);
    for (int depth = 1; page.isBranch(); depth++) {
      List<Element> children = page.elements();
      if (depth == MAX_DEPTH || children.isEmpty()) {
        throw page.broken("a branch does not lead to a leaf");
      }
      page = source.page(children.getLast().child());
    }
    return page;
  }

  /** The pages of all trees that were read. */
  BitSet reached() {
    return reached;
  }

  void read(long root, ElementConsumer items) throws IOException {
    begin();
    read(root, 1, items);
  }

  /** Reads a tree that is a single page, whose place is not in the file's pages. */
  void readInline(Page leaf, ElementConsumer items) throws IOException {
    begin();
    if (!leaf.isLeaf()) {
      throw leaf.broken("an inline page is not a leaf");
    }
    readLeaf(leaf, items);
  }

  private void begin() {
    previous = new byte[0];
    least = previous;
  }

  private void read(long id, int depth, ElementConsumer items) throws IOException {
    Page page = source.page(id);
    reach(page);
    if (!page.isBranch()) {
      readLeaf(page, items);
      return;
    }
    if (depth == MAX_DEPTH) {
      throw page.broken("the tree is deeper than " + MAX_DEPTH + " levels");
    }
    for (Element child : page.elements()) {
      byte[] key = page.key(child);
      if (Arrays.compareUnsigned(previous, key) >= 0 || Arrays.compareUnsigned(key, least) < 0) {
        throw page.broken("the branch keys do not match the keys of its children");
      }
      least = key;
      read(child.child(), depth + 1, items);
    }
  }

  private void reach(Page page) throws BoltException {
    int first = (int) page.id();
    int end = first + (int) page.overflow() + 1;
    int again = reached.nextSetBit(first);
    if (again >= 0 && again < end) {
      throw page.broken("page " + again + " is referenced twice");
    }
    reached.set(first, end);
  }

  private void readLeaf(Page page, ElementConsumer items) throws IOException {
    for (Element element : page.elements()) {
      byte[] key = page.key(element);
      if (Arrays.compareUnsigned(previous, key) >= 0 || Arrays.compareUnsigned(key, least) < 0) {
        throw page.broken("the keys are not in ascending order");
      }
      previous = key;
      items.element(page, element, key);
    }
  }
}
