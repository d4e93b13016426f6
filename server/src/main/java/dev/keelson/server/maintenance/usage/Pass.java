package dev.keelson.server.maintenance.usage;

import dev.keelson.api.usage.UsageResponse;
import dev.keelson.raft.Bytes;
import dev.keelson.server.maintenance.usage.Summary.Node;
import dev.keelson.storage.mvcc.KeyInterval;
import dev.keelson.storage.mvcc.ReadView;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/**
 * One scan of the whole store, in steps that each use a view of their own. Keys come sorted, so it
 * needs only a stack of the open prefixes, and the largest closed ones. Not thread-safe.
 */
final class Pass {
  private static final int KEPT_KEYS = 200;

  private final StoreMark mark;
  private final long recentAfter;
  private final Node root = new Node(Bytes.EMPTY);
  private final List<Node> open = new ArrayList<>(List.of(root));
  private final Top<Node> largest;
  private final TopKeys keys = new TopKeys(KEPT_KEYS);
  private long revision;
  private Bytes position = Bytes.EMPTY;
  private long floorBytes;
  private boolean hasLongPrefixes;

  /**
   * Starts a scan of the store as of the mark.
   *
   * @param recentAfter versions after this revision count as written
   */
  Pass(StoreMark mark, long recentAfter, int keptPrefixes) {
    this.mark = mark;
    this.revision = mark.revision();
    this.recentAfter = recentAfter;
    this.largest =
        new Top<>(
            keptPrefixes, (one, other) -> Tally.LARGEST_FIRST.compare(one.total, other.total));
  }

  /** Continues the scan, and returns its result after the last step. */
  Optional<Summary> step(ReadView view, BooleanSupplier timeIsUp) {
    if (view.compactRevision() > revision) {
      // The versions that were current at the start may be gone, and their keys would be missed.
      revision = view.revision();
    }
    var sizes = view.content().sizes();
    var stopped = sizes.walk(KeyInterval.ALL, position, revision, this::count, timeIsUp);
    if (stopped.isPresent()) {
      position = stopped.get();
      return Optional.empty();
    }
    return Optional.of(finish());
  }

  private boolean count(Bytes key, long written, long bytes, long version, boolean newest) {
    if (newest) {
      moveTo(key);
    }
    boolean live = newest && version > 0;
    var node = open.getLast();
    node.versions++;
    node.direct.count(bytes, live, written > recentAfter);
    if (live) {
      keys.offer(key, bytes, version);
    }
    return true;
  }

  private void moveTo(Bytes key) {
    while (!Prefixes.startsWith(key, open.getLast().total.prefix)) {
      close();
    }
    if (open.size() == 1 && key.at(0) == '/') {
      open.add(new Node(Prefixes.SLASH));
    }
    // The first prefix that is too long is still opened, so that its parent's sums are right.
    for (int length = open.getLast().total.prefix.length(); length <= Summary.MAX_PREFIX_BYTES; ) {
      length = Prefixes.childLength(key, length);
      if (length == Prefixes.NONE) {
        return;
      }
      open.add(new Node(Prefixes.head(key, length)));
    }
  }

  private void close() {
    var node = open.removeLast();
    var parent = open.getLast();
    parent.total.add(node.total);
    parent.versions += node.versions;
    node.total.add(node.direct);
    if (node.total.prefix.equals(Prefixes.SLASH)) {
      // "/" can be asked for, but its children and keys are listed as those of the empty prefix.
      parent.children += node.children;
      parent.direct.add(node.direct);
    } else {
      parent.children++;
      parent.total.add(node.direct);
    }
    if (node.total.prefix.length() <= Summary.MAX_PREFIX_BYTES) {
      var dropped = largest.offer(node);
      floorBytes = dropped == null ? floorBytes : Math.max(floorBytes, dropped.total.bytes());
    } else {
      hasLongPrefixes = true;
    }
  }

  private Summary finish() {
    while (open.size() > 1) {
      close();
    }
    root.total.add(root.direct);
    var nodes = new TreeMap<Bytes, Node>();
    nodes.put(Bytes.EMPTY, root);
    largest.sorted().forEach(node -> nodes.put(node.total.prefix, node));
    var lists = keys.addTo(UsageResponse.newBuilder()).build();
    return new Summary(
        mark, revision == mark.revision(), nodes, floorBytes, hasLongPrefixes, lists);
  }
}
