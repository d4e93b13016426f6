package dev.keelson.bench;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * What a Kubernetes cluster keeps for its nodes, by number: first each node's lease, then the
 * nodes, then their pods. Keys are those of an API server, values random and as long as usual.
 * Immutable.
 */
final class KubernetesObjects {
  static final int PODS_PER_NODE = 5;

  /** An object of each node for its lease and itself, and its pods. */
  static final int PER_NODE = 2 + PODS_PER_NODE;

  /** About the length of a key. */
  static final int KEY_BYTES = 45;

  private static final int LEASE_BYTES = 400;
  private static final int NODE_BYTES = 6 << 10;
  private static final int POD_BYTES = 4 << 10;
  private static final int EVENT_BYTES = 700;

  /** As many as an API server watches without custom resources. */
  private static final int TYPES = 68;

  /** The types that a load changes; the others have no objects. */
  private static final List<String> CHANGED = List.of("leases", "minions", "pods", "events");

  /** The prefixes of all types that an API server lists and watches. */
  static final List<ByteString> PREFIXES =
      Stream.concat(
              CHANGED.stream(),
              IntStream.range(CHANGED.size(), TYPES).mapToObj("type%02d"::formatted))
          .map(type -> ByteString.copyFromUtf8("/registry/" + type + "/"))
          .toList();

  private final int nodes;
  private final ValuePool leases;
  private final ValuePool statuses;
  private final ValuePool pods;
  private final ValuePool events;

  KubernetesObjects(int nodes, SplittableRandom random) {
    this.nodes = nodes;
    this.leases = new ValuePool(LEASE_BYTES, random.split());
    this.statuses = new ValuePool(NODE_BYTES, random.split());
    this.pods = new ValuePool(POD_BYTES, random.split());
    this.events = new ValuePool(EVENT_BYTES, random.split());
  }

  int lease(int node) {
    return node;
  }

  int node(int node) {
    return nodes + node;
  }

  int pod(int node, int pod) {
    return nodes * (2 + pod) + node;
  }

  ByteString key(int number) {
    int node = number % nodes;
    return ByteString.copyFromUtf8(
        switch (number / nodes) {
          case 0 -> text("/registry/leases/kube-node-lease/node-%06d", node);
          case 1 -> text("/registry/minions/node-%06d", node);
          default -> text("/registry/pods/default/node-%06d-%02d", node, number / nodes - 2);
        });
  }

  ByteString value(int number, SplittableRandom random) {
    return switch (number / nodes) {
      case 0 -> leases.any(random);
      case 1 -> statuses.any(random);
      default -> pods.any(random);
    };
  }

  /** Of an event that is written once. */
  static ByteString eventKey(long number) {
    return ByteString.copyFromUtf8(text("/registry/events/default/pod.%016x", number));
  }

  ByteString eventValue(SplittableRandom random) {
    return events.any(random);
  }

  /** The end of the range of all keys with this prefix, which ends with a slash. */
  static ByteString endOf(ByteString prefix) {
    return prefix.substring(0, prefix.size() - 1).concat(ByteString.copyFromUtf8("0"));
  }

  private static String text(String format, Object... values) {
    return String.format(Locale.ROOT, format, values);
  }
}
