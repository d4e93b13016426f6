package dev.keelson.server.maintenance.usage;

import dev.keelson.raft.Bytes;
import dev.keelson.storage.mvcc.KeyInterval;
import dev.keelson.storage.mvcc.ReadView;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/** A copy of one prefix of a scan, to which later changes can be applied. Not thread-safe. */
final class ScannedLevel {
  /** Each change costs a seek, and more than these would not fit in one call. */
  private static final int MAX_REVISIONS = 5_000;

  private static final long MAX_KEY_BYTES = 1 << 20;

  private final Summary summary;
  private final Tally total;
  private final Tally direct;
  private final Map<Bytes, Tally> children = new HashMap<>();
  private final long unknownChildren;

  ScannedLevel(Summary summary, Summary.Node node) {
    this.summary = summary;
    this.total = node.total.copy();
    this.direct = node.direct.copy();
    summary.childrenOf(total.prefix).forEach(child -> children.put(child.prefix, child.copy()));
    this.unknownChildren = node.children - children.size();
  }

  /** Whether no child that the scan has dropped can be among this many largest ones. */
  boolean knowsLargest(int count) {
    return unknownChildren == 0 || (!summary.hasLongPrefixes() && children.size() >= count);
  }

  /** Applies the changes since the scan. Returns false if the result would not be exact. */
  boolean catchUp(ReadView view, StoreMark now, BooleanSupplier timeIsUp) {
    long scanned = summary.mark().revision();
    if (!summary.exact()
        || summary.mark().removedBytes() != now.removedBytes()
        || view.compactRevision() > scanned
        || view.revision() < scanned
        || view.revision() - scanned > MAX_REVISIONS) {
      return false;
    }
    var seen = new HashSet<Bytes>();
    long seenBytes = 0;
    try (var changes = view.content().sizes().changesAfter(scanned, view.revision())) {
      for (var change = changes.next(); change.isPresent(); change = changes.next()) {
        var key = change.get().key();
        if (Prefixes.startsWith(key, total.prefix) && !seen.contains(key)) {
          seen.add(Bytes.wrap(key.toArray())); // the key is a slice that would keep the value
          seenBytes += key.length();
          if (seenBytes > MAX_KEY_BYTES || !apply(key, changeOf(key, view, scanned))) {
            return false;
          }
        }
        if (timeIsUp.getAsBoolean()) {
          return false;
        }
      }
    }
    return true;
  }

  /** The difference between the key's sums now and at the scan. */
  private static Tally changeOf(Bytes key, ReadView view, long scanned) {
    var change = new Tally(Bytes.EMPTY);
    var before = new Tally(Bytes.EMPTY);
    var onlyKey = new KeyInterval(key, Bytes.wrap(Arrays.copyOf(key.toArray(), key.length() + 1)));
    view.content()
        .sizes()
        .walk(
            onlyKey,
            Bytes.EMPTY,
            view.revision(),
            (unused, revision, bytes, version, newest) -> {
              change.count(bytes, newest && version > 0, false);
              if (revision <= scanned) {
                before.count(bytes, version > 0, false);
              }
              return revision > scanned;
            },
            () -> false);
    return change.subtract(before);
  }

  private boolean apply(Bytes key, Tally change) {
    total.add(change);
    int length = Prefixes.childLength(key, total.prefix.length());
    if (length == Prefixes.NONE) {
      direct.add(change);
      return true;
    }
    var child = Prefixes.head(key, length);
    if (unknownChildren > 0 && !children.containsKey(child)) {
      return false;
    }
    children.computeIfAbsent(child, Tally::new).add(change);
    return true;
  }

  void fill(Breakdown breakdown) {
    breakdown.fill(total, direct, List.copyOf(children.values()), unknownChildren);
  }
}
