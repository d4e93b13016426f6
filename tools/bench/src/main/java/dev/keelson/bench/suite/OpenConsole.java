package dev.keelson.bench.suite;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** What an open console costs puts on three members. It polls as the console's Overview does. */
record OpenConsole(ScenarioRun run, int seconds) {
  private static final String PUTS = "put";
  private static final long TICK_MILLIS = 1_000;
  private static final int POLL_TICKS = 2;
  private static final int USAGE_TICKS = 5;

  /** Far more than any load takes. */
  private static final int MAX_TICKS = 86_400;

  void measure() throws SuiteException {
    var members = run.start(3);
    var _ = withConsole(members, 2 * seconds); // until the code of both is compiled
    // In this order, so that a store that grows slower over time favours neither.
    double without = run.load(PUTS, members, 1, seconds).opsPerSecond();
    double with = withConsole(members, seconds) + withConsole(members, seconds);
    without += run.load(PUTS, members, 1, seconds).opsPerSecond();
    run.report(
        Reading.of(Reading.Section.RESOURCES, "put throughput lost to an open console", "%"),
        100 * (1 - with / without));
  }

  private double withConsole(Members members, int duration) throws SuiteException {
    var done = new CountDownLatch(1);
    ScenarioRun.Step polls = () -> poll(members.gateway(0), done);
    return run.loadDuring(PUTS, members, duration, polls, done::countDown).opsPerSecond();
  }

  private static void poll(Gateway member, CountDownLatch done) throws SuiteException {
    try {
      for (int tick = 0; tick < MAX_TICKS && done.getCount() > 0; tick++) {
        if (tick % POLL_TICKS == 0) {
          inspect(member, "rights", "{}");
          inspect(member, "cluster", "{\"series_seconds\":900}");
          inspect(member, "clients", "{\"limit\":7,\"window_seconds\":60}");
        }
        if (tick % USAGE_TICKS == 0) {
          inspect(member, "usage", "{\"cached\":true}");
        }
        var _ = done.await(TICK_MILLIS, TimeUnit.MILLISECONDS);
      }
    } catch (InterruptedException e) {
      throw SuiteException.interrupted();
    }
  }

  private static void inspect(Gateway member, String call, String request) throws SuiteException {
    if (member.ask("v3/keelson/inspect/" + call, request).isEmpty()) {
      throw new SuiteException("the console's call failed during the puts: " + call);
    }
  }
}
