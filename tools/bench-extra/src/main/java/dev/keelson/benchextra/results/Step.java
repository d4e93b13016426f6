package dev.keelson.benchextra.results;

import dev.keelson.bench.suite.Store;
import dev.keelson.bench.suite.SuiteSession;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** The parts of a round, in their order. {@link Oracles} runs those without loads of the suite. */
enum Step {
  PRODUCTION("production", 1, ""),
  // This client's code is compiled during the step before.
  STEADY("steady-state", 5, ""),
  STALLS("stalls", 1, "--no-hung-disks"),
  FAILOVER("leader-killed,faults", 1, "--kills=5"),
  LIGHT("light,get-command", 3, ""),
  PEAK("get,put", 3, "--warm"),
  MAINTENANCE("deletes", 1, "--keys=100000"),
  CAPACITY("capacity", 15, ""),
  FAULTS("", 0, ""),
  DAMAGE("", 0, "");

  private final String loads;
  private final int seconds;
  private final String option;

  Step(String loads, int seconds, String option) {
    this.loads = loads;
    this.seconds = seconds;
    this.option = option;
  }

  /** The longest steps measure only the package that is recommended for production. */
  List<String> stores() {
    return switch (this) {
      case CAPACITY -> List.of(Store.NATIVE);
      case STALLS, FAULTS, DAMAGE -> List.of(Subjects.ETCD, Store.NATIVE);
      default -> Figures.STORES;
    };
  }

  boolean isOracle() {
    return loads.isEmpty();
  }

  SuiteSession.Request request(boolean smoke, String... more) {
    var options = new ArrayList<>(List.of(more));
    options.add(smoke ? "--keys=1000" : option);
    options.remove("");
    return new SuiteSession.Request(List.of(loads.split(",", -1)), smoke ? 1 : seconds, options);
  }

  /** The equivalent command, without paths. Rounds can be combined only if it is equal. */
  String command(boolean smoke) {
    if (isOracle()) {
      return Oracles.command(this, smoke);
    }
    var request = request(smoke);
    return "./keelson bench suite --loads=%s --seconds=%d %s"
        .formatted(loads, request.seconds(), String.join(" ", request.options()))
        .strip();
  }

  /** The name on the command line. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
