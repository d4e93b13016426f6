package dev.keelson.bench.suite;

import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/** The latency of one steady writer over time, through a fixed sequence of disruptions. */
final class Disruptions {
  static final int INTERVAL_MILLIS = 250;

  /** The series with the latency of the slowest put of each interval; 0 if none began. */
  static final String SLOWEST = "slowest put of each interval, ms";

  /** Followed by its title, the series with the second at which a disruption began. */
  static final String BEGIN = "begin of ";

  private static final int PAUSE_MILLIS = 5;
  private static final int TIMEOUT_MILLIS = 1_000;
  private static final int GIVE_UP_SECONDS = 60;
  private static final int QUIET_SECONDS = 3;
  private static final int FLOOD_MILLIS = 4_000;
  private static final int MAX_HISTORY_KEYS = 100_000;

  /** The next event begins {@code seconds} after this one, or later if the recovery is slower. */
  private record Event(String title, int seconds, ScenarioRun.Step step) {}

  private final ScenarioRun run;
  private final Members members;
  private final List<FloodConnections> connections = new ArrayList<>();
  private final AtomicInteger lost = new AtomicInteger();

  private Disruptions(ScenarioRun run, Members members) {
    this.run = run;
    this.members = members;
  }

  static void measure(ScenarioRun run) throws SuiteException {
    var disruptions = new Disruptions(run, run.start(3));
    try {
      disruptions.prepare();
      disruptions.record();
    } finally {
      disruptions.connections.forEach(FloodConnections::close);
    }
  }

  private void prepare() throws SuiteException {
    members.endpoints().forEach(url -> connections.add(new FloodConnections(URI.create(url), 1)));
    Floods.fillListed(connections.getFirst(), run.keys());
    for (int version = 0; version < 2; version++) {
      Floods.fill(connections.getFirst(), "/history/", Math.min(MAX_HISTORY_KEYS, run.keys()), 256);
    }
  }

  private List<Event> events() {
    return List.of(
        new Event("steady load", 5, () -> {}),
        new Event("rolling restart", 11, () -> Fault.restart(members, 0, 1, 2)),
        new Event("leader killed", 8, () -> Fault.LEADER_KILLED.cause(members)),
        new Event("leader paused", 7, () -> Fault.LEADER_PAUSED.cause(members)),
        new Event("disk lost", 8, () -> new Outages(run).replaceDisk(members, members.leader())),
        new Event("compaction", 6, this::compact),
        new Event("flood", 6, this::flood));
  }

  private void record() throws SuiteException {
    var events = events();
    var bounds = new ArrayList<Long>();
    List<WriteProbe.Write> writes;
    try (var probe = new WriteProbe(PAUSE_MILLIS, this::put)) {
      Members.pause(TimeUnit.SECONDS.toMillis(QUIET_SECONDS));
      for (var event : events) {
        bounds.add(System.nanoTime());
        try {
          event.step.run();
          members.awaitAll();
          probe.awaitWrites();
        } catch (SuiteException e) {
          throw new SuiteException(event.title + ": " + e.getMessage());
        }
        long elapsed = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - bounds.getLast());
        Members.pause(Math.max(TIMEOUT_MILLIS, event.seconds * 1_000L - elapsed));
      }
      bounds.add(System.nanoTime());
      writes = probe.finish();
    }
    if (lost.get() > 0) {
      throw new SuiteException(lost + " puts were not acknowledged within a minute");
    }
    for (int i = 0; i < events.size(); i++) {
      String title = events.get(i).title;
      run.report(Reading.series(BEGIN + title), (bounds.get(i) - bounds.getFirst()) / 1e9);
      run.report(
          Reading.of(Reading.Section.FAILOVER, "slowest put: " + title, "ms"),
          slowestMillis(writes, bounds.get(i), bounds.get(i + 1)));
    }
    long interval = TimeUnit.MILLISECONDS.toNanos(INTERVAL_MILLIS);
    for (long from = bounds.getFirst(); bounds.getLast() - from > interval; from += interval) {
      run.report(Reading.series(SLOWEST), slowestMillis(writes, from, from + interval));
    }
  }

  /** Of the writes that began in this time; 0 if there are none. */
  static double slowestMillis(List<WriteProbe.Write> writes, long from, long until) {
    return writes.stream()
        .filter(write -> write.began() - from >= 0 && write.began() - until < 0)
        .mapToDouble(write -> (write.ended() - write.began()) / 1e6)
        .max()
        .orElse(0);
  }

  /** Uses the members in turn, and retries on the next one after an error or a timeout. */
  private boolean put(long number) throws InterruptedException {
    var request = Floods.put("/steady/", (int) (number % 1_000), 256);
    long began = System.nanoTime();
    while (System.nanoTime() - began < TimeUnit.SECONDS.toNanos(GIVE_UP_SECONDS)) {
      if (IntStream.range(0, 3)
          .anyMatch(
              i -> connections.get((int) ((number + i) % 3)).succeeds(request, TIMEOUT_MILLIS))) {
        return true;
      }
      TimeUnit.MILLISECONDS.sleep(4 * PAUSE_MILLIS);
    }
    lost.incrementAndGet();
    return false;
  }

  private void compact() throws SuiteException {
    if (!members.gateway(members.leader()).compact()) {
      throw new SuiteException("the compaction request failed");
    }
  }

  private void flood() throws SuiteException {
    var leader = URI.create(members.layout().clientUrl(members.leader()));
    try (var heavy = new FloodConnections(leader, 16)) {
      var running = heavy.flood(16, Floods::listAll);
      Members.pause(FLOOD_MILLIS);
      running.stop();
      if (running.successes() == 0) {
        throw new SuiteException("no request of the flood succeeded");
      }
    }
  }
}
