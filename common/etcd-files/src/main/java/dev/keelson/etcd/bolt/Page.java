package dev.keelson.etcd.bolt;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** A page of the file, with those that it runs on over. */
final class Page {
  /** Far above what a server takes in one request, and little enough to be read at once. */
  private static final long MAX_VALUE = 512L << 20;

  /**
   * An item of a leaf or branch.
   *
   * @param at where its key begins; the value follows
   * @param child the page below, of a branch's item
   */
  record Element(boolean isBucket, long at, int keyBytes, int valueBytes, long child) {}

  private final PageSource source;
  private final String place;
  private final ByteBuffer loaded;
  private final long start;
  private final long length;

  /**
   * Reads nothing yet.
   *
   * @param loaded the first bytes, at least the header
   * @param start where in the file it begins
   * @param length of all its pages together
   */
  Page(PageSource source, String place, byte[] loaded, long start, long length) {
    this.source = source;
    this.place = place;
    this.loaded = ByteBuffer.wrap(loaded).order(ByteOrder.LITTLE_ENDIAN);
    this.start = start;
    this.length = length;
  }

  long id() {
    return loaded.getLong(0);
  }

  int type() {
    return Short.toUnsignedInt(loaded.getShort(8));
  }

  int count() {
    return Short.toUnsignedInt(loaded.getShort(10));
  }

  /** The number of pages after this one that it runs on over. */
  long overflow() {
    return Integer.toUnsignedLong(loaded.getInt(12));
  }

  /** Where the elements end, and keys and values begin. */
  int tableEnd() {
    return Layout.HEADER + Layout.ELEMENT * count();
  }

  boolean isLeaf() {
    return type() == Layout.LEAF_PAGE;
  }

  boolean isBranch() {
    return type() == Layout.BRANCH_PAGE;
  }

  /**
   * The items. Each must lie behind the one before, as all writers place them: so no part of the
   * file is read twice, whatever the numbers say.
   */
  List<Element> elements() throws BoltException {
    if (!isLeaf() && !isBranch()) {
      throw broken("page type 0x%02x, expected a leaf or branch".formatted(type()));
    }
    if (tableEnd() > length) {
      throw broken(count() + " items do not fit in the page");
    }
    var elements = new ArrayList<Element>(count());
    long end = tableEnd();
    for (int item = 0; item < count(); item++) {
      int at = Layout.HEADER + Layout.ELEMENT * item;
      Element element = isLeaf() ? ofLeaf(at) : ofBranch(at);
      if (element.at() < end || element.keyBytes() < 1 || element.keyBytes() > Layout.MAX_KEY) {
        throw broken("item " + item + " has no valid key");
      }
      end = element.at() + element.keyBytes() + element.valueBytes();
      if (element.valueBytes() < 0 || end > length) {
        throw broken("item " + item + " does not fit in the page");
      }
      elements.add(element);
    }
    return elements;
  }

  private Element ofLeaf(int at) throws BoltException {
    long value = Integer.toUnsignedLong(loaded.getInt(at + 12));
    if (value > MAX_VALUE) {
      throw broken("a value of %d bytes exceeds the limit of %d".formatted(value, MAX_VALUE));
    }
    boolean isBucket = (loaded.getInt(at) & Layout.BUCKET_ITEM) != 0;
    long key = at + Integer.toUnsignedLong(loaded.getInt(at + 4));
    return new Element(isBucket, key, loaded.getInt(at + 8), (int) value, 0);
  }

  private Element ofBranch(int at) {
    long key = at + Integer.toUnsignedLong(loaded.getInt(at));
    return new Element(false, key, loaded.getInt(at + 4), 0, loaded.getLong(at + 8));
  }

  byte[] key(Element element) throws IOException {
    return read(element.at(), element.keyBytes());
  }

  byte[] value(Element element) throws IOException {
    return read(element.at() + element.keyBytes(), element.valueBytes());
  }

  private byte[] read(long from, int bytes) throws IOException {
    return from + bytes <= loaded.capacity()
        ? Arrays.copyOfRange(loaded.array(), (int) from, (int) from + bytes)
        : source.read(start + from, bytes);
  }

  /** The numbers of free pages that a freelist page holds. */
  long[] freePages() throws IOException {
    if (type() != Layout.FREELIST_PAGE) {
      throw broken("page type 0x%02x, expected a freelist".formatted(type()));
    }
    // A count that does not fit into the header stands before the numbers.
    boolean isLong = count() == 0xFFFF;
    long count = isLong ? longs(Layout.HEADER, 1)[0] : count();
    long from = isLong ? Layout.HEADER + Long.BYTES : Layout.HEADER;
    if (count < 0 || count > Math.min(length - from, MAX_VALUE) / Long.BYTES) {
      throw broken(Long.toUnsignedString(count) + " free pages do not fit in the freelist");
    }
    return longs(from, (int) count);
  }

  private long[] longs(long from, int count) throws IOException {
    var numbers = new long[count];
    ByteBuffer.wrap(read(from, count * Long.BYTES))
        .order(ByteOrder.LITTLE_ENDIAN)
        .asLongBuffer()
        .get(numbers);
    return numbers;
  }

  BoltException broken(String reason) {
    return source.broken(place, reason);
  }
}
