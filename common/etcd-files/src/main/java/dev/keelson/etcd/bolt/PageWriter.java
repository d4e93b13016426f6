package dev.keelson.etcd.bolt;

import java.io.IOException;
import java.io.OutputStream;
import java.util.List;

/** Writes pages one after the other. */
final class PageWriter {
  /** An item of a leaf. */
  static final class Item {
    private final int flags;
    private final byte[] key;
    private final byte[] value;

    /**
     * An item.
     *
     * @param flags {@link Layout#BUCKET_ITEM}, or 0
     */
    Item(int flags, byte[] key, byte[] value) {
      this.flags = flags;
      this.key = key;
      this.value = value;
    }

    byte[] key() {
      return key;
    }
  }

  /** An item of a branch: a page below, and the first key in it. */
  static final class Child {
    private final byte[] key;
    private final long page;

    Child(byte[] key, long page) {
      this.key = key;
      this.page = page;
    }

    byte[] key() {
      return key;
    }
  }

  private final LittleEndianOutput out;
  private final int pageSize;
  private long next;

  PageWriter(OutputStream out, int pageSize) {
    this.out = new LittleEndianOutput(out);
    this.pageSize = pageSize;
  }

  /** The number that the next page gets. */
  long next() {
    return next;
  }

  void meta(MetaPage page) throws IOException {
    header(Layout.META_PAGE, 0, Layout.HEADER + MetaPage.BYTES);
    out.write(page.encoded());
    end();
  }

  /** Writes a list of no free pages. */
  void emptyFreelist() throws IOException {
    header(Layout.FREELIST_PAGE, 0, Layout.HEADER);
    end();
  }

  void leaf(List<Item> items, long bytes) throws IOException {
    header(Layout.LEAF_PAGE, items.size(), bytes);
    // Counted from the start of the item's own element.
    long data = (long) Layout.ELEMENT * items.size();
    for (Item item : items) {
      out.writeInt(item.flags);
      out.writeInt((int) data);
      out.writeInt(item.key.length);
      out.writeInt(item.value.length);
      data += (long) item.key.length + item.value.length - Layout.ELEMENT;
    }
    for (Item item : items) {
      out.write(item.key);
      out.write(item.value);
    }
    end();
  }

  void branch(List<Child> children, long bytes) throws IOException {
    header(Layout.BRANCH_PAGE, children.size(), bytes);
    long data = (long) Layout.ELEMENT * children.size();
    for (Child child : children) {
      out.writeInt((int) data);
      out.writeInt(child.key.length);
      out.writeLong(child.page);
      data += (long) child.key.length - Layout.ELEMENT;
    }
    for (Child child : children) {
      out.write(child.key);
    }
    end();
  }

  private void header(int type, int count, long bytes) throws IOException {
    long pages = Layout.pages(bytes, pageSize);
    out.writeLong(next);
    out.writeShort(type);
    out.writeShort(count);
    out.writeInt((int) (pages - 1));
    next += pages;
  }

  private void end() throws IOException {
    out.padTo(next * pageSize);
  }

  void flush() throws IOException {
    out.flush();
  }
}
