package dev.keelson.benchextra.results;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** The measurements of the page, in the order in which they run: the most important first. */
enum Step {
  LIGHT("the light load", Brief.ALL_ROUNDS, Stores.ALL, "light,get-command"),
  PEAK("peak throughput", Brief.ALL_ROUNDS, Stores.ALL, "get,txn,range-1000,range-10000,watch,put"),
  CONTROL_PLANE("the Kubernetes control plane", Brief.ONCE, Stores.ALL, ""),
  TIMELINE("latency through disruptions", Brief.ONCE, Stores.ALL, "disruptions"),
  CRASHES("leader crashes", Brief.ONCE, Stores.ALL, "leader-killed"),
  FLOODS("floods", Brief.ONCE_WITHOUT_NATIVE, Stores.ALL, "floods"),
  USAGE("du, the key tree and undo", Brief.ONCE_WITHOUT_NATIVE, Stores.KEELSON, "undo,du,tree"),
  CLIENT("the Java client", Brief.ONCE, Stores.CLIENTS, ""),
  MORE_LOADS(
      "further throughput loads and TLS",
      Brief.NEVER,
      Stores.ALL,
      "get-serializable,mixed,range-stream,lease-grant,lease-keepalive,fan-out,put-tls,get-tls"),
  OUTAGES(
      "outages and stalls",
      Brief.NEVER,
      Stores.ALL,
      "faults,disk-lost,quorum-lost,disk-full,stalls"),
  PRODUCTION(
      "large objects with TLS",
      Brief.NEVER,
      Stores.ALL,
      "production,production-large,floods-cluster"),
  MILLION("a store with 1,000,000 keys", Brief.NEVER, Stores.ALL, "million"),
  LARGE_REQUESTS("large requests", Brief.NEVER, Stores.ALL, "deletes,unpaged-range"),
  SNAPSHOTS("snapshots", Brief.NEVER, Stores.ALL, "snapshots,snapshots-paced"),
  COMMANDS("commands other than get", Brief.NEVER, Stores.ALL, "commands,up"),
  FEATURES("the cost of quotas and the console", Brief.NEVER, Stores.KEELSON, "console,quota"),
  API_SERVER("API server startup", Brief.NEVER, Stores.ALL, ""),
  NODES(
      "10,000 to 50,000 Kubernetes nodes",
      Brief.NEVER,
      Stores.ALL,
      "nodes-10000,nodes-15000,nodes-25000,nodes-50000"),
  LARGE("a store with 20 GB", Brief.NEVER, Stores.KEELSON, "large"),
  SIMULATOR("the simulator", Brief.NEVER, Stores.NONE, ""),
  CHAOS("chaos tests", Brief.NEVER, Stores.NONE, ""),

  /** The only step that may run on a later commit, which has the fixes. It runs only by name. */
  RETEST("the retest of failed seeds", Brief.NEVER, Stores.NONE, "");

  /** What the short profile does with a step. */
  enum Brief {
    ALL_ROUNDS,
    ONCE,
    ONCE_WITHOUT_NATIVE,
    NEVER
  }

  /** What a step compares. Fault tests compare nothing. */
  enum Stores {
    ALL,
    KEELSON,
    CLIENTS,
    NONE
  }

  final String title;
  final Brief inShortProfile;
  final Stores stores;

  /** Loads of the suite, separated by commas; empty if another program measures the step. */
  final String loads;

  Step(String title, Brief inShortProfile, Stores stores, String loads) {
    this.title = title;
    this.inShortProfile = inShortProfile;
    this.stores = stores;
    this.loads = loads;
  }

  String label() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  static List<String> labels() {
    return Stream.concat(Stream.of(values()).map(Step::label), Stream.of("faults")).toList();
  }

  /** Whether {@code --only} selects it by this name. */
  boolean hasName(String name) {
    return name.equals(label()) || (name.equals("faults") && (this == SIMULATOR || this == CHAOS));
  }
}
