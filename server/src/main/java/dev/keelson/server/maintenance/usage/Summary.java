package dev.keelson.server.maintenance.usage;

import dev.keelson.api.usage.UsageResponse;
import dev.keelson.raft.Bytes;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;

/**
 * The result of one scan of the whole store. Nothing in it changes after it is published.
 *
 * @param mark when the scan began, or when the store was last seen to be unchanged
 * @param exact whether the figures are those of one revision
 * @param nodes the largest prefixes, and always the empty one
 * @param floorBytes no prefix that is missing for its size is larger; 0 if none is missing
 * @param hasLongPrefixes whether a prefix is missing because of its length
 * @param keys has only the largest and the most rewritten keys
 */
record Summary(
    StoreMark mark,
    boolean exact,
    NavigableMap<Bytes, Node> nodes,
    long floorBytes,
    boolean hasLongPrefixes,
    UsageResponse keys) {
  /** Longer prefixes are not kept, which also limits the depth. */
  static final int MAX_PREFIX_BYTES = 256;

  /** A prefix. */
  static final class Node {
    final Tally total;
    final Tally direct = new Tally(Bytes.EMPTY);
    long children;
    long versions;

    Node(Bytes prefix) {
      this.total = new Tally(prefix);
    }
  }

  Summary seenAt(StoreMark now) {
    return new Summary(now, exact, nodes, floorBytes, hasLongPrefixes, keys);
  }

  Optional<Node> find(Bytes prefix) {
    return Optional.ofNullable(nodes.get(prefix));
  }

  /** The children of a prefix that are large enough to be kept, in key order. */
  List<Tally> childrenOf(Bytes prefix) {
    return nodes.tailMap(prefix, false).values().stream()
        .map(node -> node.total)
        .takeWhile(tally -> Prefixes.startsWith(tally.prefix, prefix))
        .filter(
            tally -> Prefixes.childLength(tally.prefix, prefix.length()) == tally.prefix.length())
        .toList();
  }
}
