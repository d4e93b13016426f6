package dev.keelson.bench.suite;

import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The loads of a suite, in their order: code that runs for the first time comes first. */
enum Load {
  IDLE("one read a second", true, "get --rate 1 --conns 3 --clients 3 --keys 1"),
  PUT_1000_START("1,000 puts/s from the start on", true, "put --rate 1000"),
  PUT_START("puts soon after the start", true, "put"),
  PUT_5000("5,000 puts/s", false, "put --rate 5000"),
  GET("gets, linearizable", false, "get"),
  GET_SERIALIZABLE("gets, serializable", false, "get --serializable"),
  TXN("txns, compare and swap", false, "txn"),
  MIXED("four gets to a put", false, "mixed --read-ratio 0.8"),
  RANGE_1000(
      "ranges of 1,000 keys of 1 KiB",
      false,
      "range --keys 1000 --value-size 1024 --conns 4 --clients 4"),
  RANGE_10000(
      "ranges of 10,000 keys of 1 KiB",
      false,
      "range --keys 10000 --value-size 1024 --conns 4 --clients 4"),
  RANGE_STREAM(
      "RangeStreams of 10,000 keys of 1 KiB",
      false,
      "range --range-stream --keys 10000 --value-size 1024 --conns 4 --clients 4"),
  WATCH_50(
      "events to 1,000 watchers, 50 puts/s",
      false,
      "watch --watchers 1000 --conns 20 --clients 20 --rate 50"),
  WATCH("events to 1,000 watchers", false, "watch --watchers 1000 --conns 20 --clients 20"),
  LEASE_GRANT("lease grants", false, "lease-grant"),
  LEASE_KEEPALIVE("keepalives of 10,000 leases", false, "lease-keepalive"),
  PUT("puts", false, "put"),
  PUT_1000("1,000 puts/s", false, "put --rate 1000"),
  FAN_OUT(
      "a put a second to 172,000 watchers",
      false,
      "watch --watchers 172000 --streams 172 --conns 20 --clients 20 --rate 1"),
  PUT_2000("2,000 puts/s", false, "put --rate 2000"),
  PUT_2000_WATCHERS(
      "2,000 puts/s, 100,000 idle watchers",
      false,
      "put --rate 2000 --watchers 100000 --streams 100"),
  PUT_TLS("puts over mutual TLS", true, "put"),
  GET_TLS("gets over mutual TLS", false, "get"),
  NODES_10000("10,000 Kubernetes nodes", true, "kubernetes --nodes 10000"),
  NODES_15000("15,000 Kubernetes nodes", true, "kubernetes --nodes 15000"),
  NODES_25000("25,000 Kubernetes nodes", true, "kubernetes --nodes 25000"),
  NODES_50000("50,000 Kubernetes nodes", true, "kubernetes --nodes 50000"),
  LIGHT("start, idle and 200 txns/s"),
  GET_COMMAND("a get command"),
  LEADER_KILLED("failover after leader crashes"),
  MILLION("one member with 1,000,000 keys"),
  LARGE("one member with 20 GB"),
  DELETES("deletes of a large prefix"),
  UNDO("undo of a large delete"),
  DU("du of a large store"),
  FAULTS("kills, restarts and pauses"),
  DISRUPTIONS("a steady writer through disruptions"),
  DISK_LOST("the leader loses its disk"),
  QUORUM_LOST("two members lose their disks"),
  DISK_FULL("the leader runs out of space"),
  STALLS("one slow or stalled member"),
  UNPAGED_RANGE("one range of all keys"),
  FLOODS("a light client during floods"),
  FLOODS_CLUSTER("a light client during a flood of three members"),
  PRODUCTION("a control plane with objects of 10 KiB"),
  STEADY_STATE("steady state and recovery"),
  CAPACITY("resources for Kubernetes nodes"),
  TREE("levels of the key tree"),
  CONSOLE("puts with an open console"),
  QUOTA("puts under a quota"),
  SNAPSHOTS("snapshot save and restore"),
  SNAPSHOTS_PACED("snapshots limited to 50 MB/s"),
  COMMANDS("client commands"),
  UP("startup of keelson up");

  private final String title;
  private final boolean fromStart;
  private final String arguments;

  Load(String title, boolean fromStart, String arguments) {
    this.title = title;
    this.fromStart = fromStart;
    this.arguments = arguments;
  }

  /** One of {@link Scenarios}. */
  Load(String title) {
    this(title, false, "");
  }

  String title() {
    return title;
  }

  /** Whether new members are started for it. */
  boolean fromStart() {
    return fromStart;
  }

  /** Of {@code keelson bench}, but for the times and the cluster. */
  String arguments() {
    return arguments;
  }

  /** Whether it is one of {@link Scenarios}, which have members of their own. */
  boolean isScenario() {
    return arguments.isEmpty();
  }

  boolean usesTls() {
    return this == PUT_TLS || this == GET_TLS;
  }

  boolean isKubernetes() {
    return arguments.startsWith("kubernetes");
  }

  /** Whether it measures members that have been running for a while. */
  boolean isSteady() {
    return isRow() && !isKubernetes() && (!fromStart || usesTls());
  }

  /** Whether its rate and latency tell something; the others have figures of their own. */
  boolean isRow() {
    return this != IDLE && !isScenario();
  }

  /** The name on the command line. */
  String label() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  static String labels() {
    return Stream.of(values()).map(Load::label).collect(Collectors.joining(", "));
  }

  /**
   * Finds a load.
   *
   * @throws IllegalArgumentException with a message that lists all
   */
  static Load of(String label) {
    return Stream.of(values())
        .filter(load -> load.label().equals(label))
        .findFirst()
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "--loads: unknown load '%s'; choose from %s, or all"
                        .formatted(label, labels())));
  }
}
