package dev.keelson.etcd.bolt;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Divides the items of a bucket into the pages of its tree, from their sizes alone: so a pass that
 * measures and a pass that writes come to the same pages. A leaf takes as many items as fit. A
 * branch follows the pages below it as soon as it is known to be full, so that only one page of
 * each level is pending.
 */
final class PageDivision {
  /** The level of the leaves; the branches above them count on. */
  static final int LEAVES = 0;

  /** Takes the pages in the order in which they are written; the last one is the root. */
  @FunctionalInterface
  interface PageConsumer {
    /** A page that holds the next so many items of its level. */
    void page(int level, int items, long bytes) throws IOException;
  }

  private final int pageSize;
  private final PageConsumer pages;
  private final List<Branches> branches = new ArrayList<>();

  private int items;
  private int firstKey;
  private long bytes = Layout.HEADER;

  PageDivision(int pageSize, PageConsumer pages) {
    this.pageSize = pageSize;
    this.pages = pages;
  }

  void add(int keyBytes, int valueBytes) throws IOException {
    long size = (long) Layout.ELEMENT + keyBytes + valueBytes;
    if (items > 0 && bytes + size > pageSize) {
      endLeaf();
    }
    if (items == 0) {
      firstKey = keyBytes;
    }
    items++;
    bytes += size;
  }

  /** Ends the last page of each level. */
  void finish() throws IOException {
    if (items > 0 || branches.isEmpty()) {
      endLeaf();
    }
    for (int level = 0; branches.get(level).children > 1; level++) {
      branches.get(level).finish();
    }
  }

  private void endLeaf() throws IOException {
    pages.page(LEAVES, items, bytes);
    addChild(LEAVES + 1, firstKey);
    items = 0;
    bytes = Layout.HEADER;
  }

  private void addChild(int level, int keyBytes) throws IOException {
    if (branches.size() < level) {
      branches.add(new Branches(level));
    }
    branches.get(level - 1).add(keyBytes);
  }

  /**
   * The pending branch of a level. etcd fails at a branch with a single child, so a full one stays
   * pending until two more children are there for the next.
   */
  private final class Branches {
    private final int level;

    /** All that this level ever had. */
    private long children;

    /** Sizes of the first keys of the pending branch's children. */
    private final List<Integer> keys = new ArrayList<>();

    private long bytes = Layout.HEADER;

    /** Children behind the pending branch, which is full: none or one. */
    private int waiting;

    Branches(int level) {
      this.level = level;
    }

    void add(int keyBytes) throws IOException {
      children++;
      keys.add(keyBytes);
      if (waiting == 0 && (keys.size() <= 2 || bytes + Layout.ELEMENT + keyBytes <= pageSize)) {
        bytes += Layout.ELEMENT + keyBytes;
      } else if (++waiting == 2) {
        end(keys.size() - 2);
      }
    }

    void finish() throws IOException {
      if (waiting == 1 && keys.size() > 3) {
        end(keys.size() - 2);
      }
      end(keys.size());
    }

    /** Ends a branch with the first so many children; the others begin the next one. */
    private void end(int count) throws IOException {
      List<Integer> own = keys.subList(0, count);
      int first = own.getFirst();
      pages.page(level, count, Layout.HEADER + size(own));
      own.clear();
      bytes = Layout.HEADER + size(keys);
      waiting = 0;
      addChild(level + 1, first);
    }

    private static long size(List<Integer> keys) {
      return keys.stream().mapToLong(key -> (long) Layout.ELEMENT + key).sum();
    }
  }
}
