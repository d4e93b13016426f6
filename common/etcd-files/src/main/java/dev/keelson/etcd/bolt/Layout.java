package dev.keelson.etcd.bolt;

/** Sizes and marks of the format that reader and writer share. */
final class Layout {
  /** Bytes before the content of a page: id, type, count and overflow. */
  static final int HEADER = 16;

  /** Bytes before the keys and values, for each of a page's items. */
  static final int ELEMENT = 16;

  /** What a bucket's directory entry holds: the page of its root, and a sequence. */
  static final int BUCKET = 16;

  static final int BRANCH_PAGE = 0x01;
  static final int LEAF_PAGE = 0x02;
  static final int META_PAGE = 0x04;
  static final int FREELIST_PAGE = 0x10;

  /** Marks an item whose value is a bucket. */
  static final int BUCKET_ITEM = 1;

  static final int MAX_KEY = 32_768;

  private Layout() {}

  /** The pages that this many bytes take, of which only the first has a header. */
  static long pages(long bytes, int pageSize) {
    return (bytes + pageSize - 1) / pageSize;
  }
}
