package dev.keelson.etcd.bolt;

import dev.keelson.etcd.bolt.Page.Element;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Reads a database in memory of a few pages and its largest item. What follows the database in its
 * file, a digest or preallocated space, does not matter. Not thread-safe.
 */
public final class BoltFile implements Closeable {
  /** etcd has ten. */
  private static final int MAX_BUCKETS = 1000;

  /** Reported of pages that are neither used nor free; a cut tree may leave millions. */
  private static final int MAX_FAULTS = 100;

  /**
   * Where a bucket's items are.
   *
   * @param root page of the tree's root
   * @param inline a leaf in the directory itself, which a small bucket has in place of a tree
   */
  private record Bucket(String name, long root, Optional<Page> inline) {}

  private final PageSource source;
  private final Map<String, Bucket> buckets;

  /** The pages of the directory. */
  private final BitSet directory;

  private BoltFile(PageSource source, Map<String, Bucket> buckets, BitSet directory) {
    this.source = source;
    this.buckets = buckets;
    this.directory = directory;
  }

  /** Reads the directory; a {@link BoltException} tells if the file is no database. */
  public static BoltFile open(Path file) throws IOException {
    return open(PageSource.open(file));
  }

  /** The same for a file that the caller closes. */
  public static BoltFile open(OpenFile file) throws IOException {
    return open(PageSource.open(file, () -> {}));
  }

  private static BoltFile open(PageSource source) throws IOException {
    try {
      var buckets = new LinkedHashMap<String, Bucket>();
      var tree = new TreeReader(source);
      tree.read(
          source.meta().root(),
          (page, element, key) -> {
            Bucket bucket = bucket(source, page, element, key);
            if (buckets.size() == MAX_BUCKETS || buckets.put(bucket.name(), bucket) != null) {
              throw page.broken("too many buckets for an etcd database");
            }
          });
      return new BoltFile(source, buckets, tree.reached());
    } catch (IOException | RuntimeException e) {
      source.close();
      throw e;
    }
  }

  private static Bucket bucket(PageSource source, Page page, Element element, byte[] key)
      throws IOException {
    if (!element.isBucket()
        || element.valueBytes() < Layout.BUCKET
        || element.valueBytes() > source.meta().pageSize()) {
      throw page.broken("an entry of the root bucket is not a bucket");
    }
    String name = new String(key, StandardCharsets.UTF_8);
    byte[] value = page.value(element);
    long root = ByteBuffer.wrap(value).order(ByteOrder.LITTLE_ENDIAN).getLong(0);
    if (root != 0) {
      return new Bucket(name, root, Optional.empty());
    }
    byte[] image = Arrays.copyOfRange(value, Layout.BUCKET, value.length);
    return new Bucket(name, root, Optional.of(source.inline("bucket \"" + name + "\"", image)));
  }

  /** The size of the database, which may be less than that of the file. */
  public long bytes() {
    return source.meta().end() * source.meta().pageSize();
  }

  /** The names of all buckets in the order of the file. */
  public List<String> buckets() {
    return List.copyOf(buckets.keySet());
  }

  public boolean has(String bucket) {
    return buckets.containsKey(bucket);
  }

  /** Reads all items of a bucket; of one that does not exist, none. */
  public void forEach(String bucket, ItemConsumer items) throws IOException {
    read(bucket, new TreeReader(source), items);
  }

  private void read(String name, TreeReader tree, ItemConsumer items) throws IOException {
    Bucket bucket = buckets.get(name);
    if (bucket == null) {
      return;
    }
    TreeReader.ElementConsumer consumer =
        (page, element, key) -> {
          if (element.isBucket()) {
            throw page.broken("unexpected nested bucket in bucket \"" + name + "\"");
          }
          items.item(key, page.value(element));
        };
    if (bucket.inline().isPresent()) {
      tree.readInline(bucket.inline().get(), consumer);
    } else {
      tree.read(bucket.root(), consumer);
    }
  }

  /** The last key of a bucket, read without the items before it. */
  public Optional<byte[]> lastKey(String bucket) throws IOException {
    Bucket found = buckets.get(bucket);
    if (found == null) {
      return Optional.empty();
    }
    Page page =
        found.inline().isPresent()
            ? found.inline().get()
            : TreeReader.lastLeaf(source, found.root());
    List<Element> elements = page.elements();
    return elements.isEmpty() ? Optional.empty() : Optional.of(page.key(elements.getLast()));
  }

  /**
   * Reads everything, as etcd's tools do before they trust a snapshot, and returns what is wrong;
   * empty if the file is sound.
   *
   * @param items gets the items of all buckets, in the order of the file
   */
  public List<String> check(BucketConsumer items) throws IOException {
    var tree = new TreeReader(source);
    tree.reached().or(directory);
    for (String bucket : buckets.keySet()) {
      items.bucket(bucket);
      read(bucket, tree, (key, value) -> items.item(bucket, key, value));
    }
    return source.meta().freelist() == MetaPage.NO_FREELIST
        ? List.of()
        : unaccounted(tree.reached());
  }

  /** With a stored freelist, each page must be in it or in a tree, and not in both. */
  private List<String> unaccounted(BitSet used) throws IOException {
    var faults = new ArrayList<String>();
    Page freelist = source.page(source.meta().freelist());
    var free = new BitSet();
    for (long page : freelist.freePages()) {
      if (page < 2 || page >= source.meta().end()) {
        throw freelist.broken("invalid free page " + Long.toUnsignedString(page));
      }
      free.set((int) page);
    }
    int own = (int) freelist.id();
    used.set(own, own + (int) freelist.overflow() + 1);
    int end = (int) source.meta().end();
    for (int page = 2; page < end && faults.size() < MAX_FAULTS; page++) {
      if (free.get(page) == used.get(page)) {
        faults.add(
            "page " + page + (used.get(page) ? ": reachable freed" : ": unreachable unfreed"));
      }
    }
    return faults;
  }

  @Override
  public void close() throws IOException {
    source.close();
  }

  /** Takes the items of one bucket after the other. */
  public interface BucketConsumer {
    void bucket(String name) throws IOException;

    void item(String bucket, byte[] key, byte[] value) throws IOException;
  }
}
