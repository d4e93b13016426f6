package dev.keelson.bench.suite;

import java.time.Duration;
import java.util.List;

/** What a store costs where most clusters run: at their start, idle, and under a light load. */
record LightLoad(ScenarioRun run) {
  /** The first transaction of each key creates it, so that no writes warm the members up. */
  static final String TRANSACTIONS =
      "txn --rate 200 --value-size 1500 --keys 1000 --no-prefill --conns 3 --clients 30";

  private static final int SECONDS = 10;
  private static final int SETTLE_MILLIS = 2_000;
  private static final int IDLE_MILLIS = 4_000;
  private static final int COMMANDS = 9;

  void measure() throws SuiteException {
    var members = run.start(3);
    report("CPU time to start three members", "ms", millis(members.cpuTime()));
    Members.pause(SETTLE_MILLIS);
    var before = members.cpuTime();
    long began = System.nanoTime();
    Members.pause(IDLE_MILLIS);
    double idle = millis(members.cpuTime().minus(before)) * 1e9 / (System.nanoTime() - began);
    report("CPU time of three idle members", "ms per s", idle);
    run.reportMemory(Reading.Section.LIGHT, "resident memory of an idle member", members, "VmRSS");

    // A new run does not know the revisions of existing keys, so each has keys of its own length.
    var first = transactions(members, 32);
    var next = transactions(members, 33);
    report("200 txns/s: p99 in the first 10 s", "ms", first.p99Micros() / 1e3);
    report("200 txns/s: p99 in the next 10 s", "ms", next.p99Micros() / 1e3);
    report("200 txns/s: p50 in the next 10 s", "ms", next.p50Micros() / 1e3);
    report("200 txns/s: CPU time per transaction in the next 10 s", "µs", next.cpuMicros());
  }

  private Measurement transactions(Members members, int keyBytes) throws SuiteException {
    var measured = run.load(TRANSACTIONS + " --key-size " + keyBytes, members, 0, SECONDS);
    if (measured.errors() > 0) {
      throw new SuiteException(measured.errors() + " transactions failed");
    }
    return measured;
  }

  /** Times {@code get} from exec to exit. The first call fills the page cache. */
  void getCommand() throws SuiteException {
    var member = run.start(1);
    run.client(member, 0, "put", "key", "value");
    var get = List.of("get", "key", "--endpoints=" + member.layout().clientUrl(0));
    for (int i = 0; i < COMMANDS; i++) {
      long began = System.nanoTime();
      run.workspace().run(run.client(), get);
      report("a get command, from exec to exit", "ms", (System.nanoTime() - began) / 1e6);
    }
  }

  private void report(String description, String unit, double value) {
    run.report(Reading.of(Reading.Section.LIGHT, description, unit), value);
  }

  private static double millis(Duration time) {
    return time.toNanos() / 1e6;
  }
}
