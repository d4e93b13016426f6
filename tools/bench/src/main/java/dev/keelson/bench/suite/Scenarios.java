package dev.keelson.bench.suite;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

/**
 * The loads that have steps of their own. To add one, add a constant to {@link Load} and a case to
 * {@link #run}.
 */
final class Scenarios {
  private static final String PUTS = "put --rate 2000";

  /** By then the generator has connected, has had a second of load, and measures. */
  private static final int COMPACT_AFTER_MILLIS = 1_300;

  /** Of puts on a store of 20 GB: long enough for several flushes, and a compaction. */
  private static final int LARGE_SECONDS = 30;

  /** Bounds the disk space that the snapshots of one run take. */
  private static final int MAX_SAVES = 50;

  private final Plan plan;
  private final ScenarioRun run;

  Scenarios(Plan plan, ScenarioRun run) {
    this.plan = plan;
    this.run = run;
  }

  /** Whether the store has the feature that a load measures. */
  static boolean applies(Load load, Store store) {
    return store.isKeelson()
        || (load != Load.SNAPSHOTS_PACED
            && load != Load.UP
            && load != Load.UNDO
            && load != Load.TREE
            && load != Load.DU
            && load != Load.CONSOLE
            && load != Load.QUOTA);
  }

  void run(Load scenario) throws SuiteException {
    run.workspace().clear();
    var outages = new Outages(run);
    try {
      switch (scenario) {
        case LIGHT -> new LightLoad(run).measure();
        case GET_COMMAND -> new LightLoad(run).getCommand();
        case LEADER_KILLED -> outages.killLeaders(run.kills().orElse(plan.kills()));
        case MILLION -> compactAndRestart();
        case LARGE -> grow();
        case DELETES -> new LargeDeletes(run).run();
        case UNDO -> new LargeUndo(run).run();
        case DU -> new DiskUsage(run).measure();
        case FAULTS -> outages.temporaryFaults();
        case DISRUPTIONS -> Disruptions.measure(run);
        case DISK_LOST -> outages.loseDisk();
        case QUORUM_LOST -> outages.loseQuorum();
        case DISK_FULL -> outages.runOutOfSpace();
        case STALLS -> new Stalls(run, plan).measure();
        case UNPAGED_RANGE -> new UnpagedRange(run).measure();
        case FLOODS -> new Floods(run, plan.seconds()).measure();
        case FLOODS_CLUSTER -> new Floods(run, plan.seconds()).measureCluster();
        case PRODUCTION -> ProductionLoad.measure(run);
        case STEADY_STATE -> SteadyState.measure(run, plan.seconds());
        case CAPACITY -> new Capacity(run, plan.seconds()).measure();
        case TREE -> new TreeLevels(run).measure();
        case CONSOLE -> new OpenConsole(run, plan.seconds()).measure();
        case QUOTA -> new QuotaCost(run, plan.seconds()).measure();
        case SNAPSHOTS -> snapshots("snapshot");
        case SNAPSHOTS_PACED -> snapshots("paced snapshot", "--snapshot-save-rate-bytes=50000000");
        case COMMANDS -> commands();
        case UP -> up();
        default -> throw new IllegalArgumentException("not a scenario: " + scenario);
      }
    } catch (SuiteException e) {
      throw new SuiteException(e.getMessage() + run.endings());
    }
  }

  private void compactAndRestart() throws SuiteException {
    var member = run.start(1);
    run.report(Reading.START_ALONE, member.startMillis());
    run.fill(member, 1_000_000, 256);
    run.fill(member, 1_000_000, 256);
    int seconds = plan.measuredSeconds(Load.MILLION);
    var before = run.load(PUTS, member, seconds, seconds);
    ScenarioRun.Step compact =
        () -> {
          Members.pause(COMPACT_AFTER_MILLIS);
          if (!member.gateway(0).compact()) {
            throw new SuiteException("the compaction request failed");
          }
        };
    var during = run.loadDuring(PUTS, member, seconds, compact, () -> {});
    member.kill(0);
    run.report(Reading.RESTART, member.restart(0));
    run.report(Reading.P99_BEFORE_COMPACTION, before.p99Micros() / 1e3);
    run.report(Reading.P99_COMPACTING, during.p99Micros() / 1e3);
    run.report(Reading.PAUSE_COMPACTING, during.course().longestGapMicros() / 1e3);
  }

  private void grow() throws SuiteException {
    var member = run.start(1);
    var empty = run.load(PUTS, member, LARGE_SECONDS, LARGE_SECONDS);
    run.report(Reading.P99_EMPTY, empty.p99Micros() / 1e3);
    run.fill(member, 1_220_000, 16_384);
    var large = run.load(PUTS, member, LARGE_SECONDS, LARGE_SECONDS);
    run.report(Reading.P99_LARGE, large.p99Micros() / 1e3);
    run.report(Reading.PAUSE_LARGE, large.course().longestGapMicros() / 1e3);
  }

  /** No file is deleted before the last put: on many disks, a deletion stalls every fsync. */
  private void snapshots(String kind, String... flags) throws SuiteException {
    String name = String.format(Locale.ROOT, "%s of %,d keys: ", kind, run.keys());
    String puts = "put --rate 1000 --conns 16 --clients 64 --keys " + run.keys();
    String saved = run.workspace().directory("snapshots").resolve("saved").toString();
    var member = run.start(1, flags);
    run.fill(member, run.keys(), 256);
    var before = run.load(puts, member, 2 * plan.seconds(), plan.seconds());
    run.report(Reading.millis(name + "p99 of 1,000 puts/s before"), before.p99Micros() / 1e3);
    run.timeAndPeakMemory(
        name + "save", member, () -> run.client(member, 0, "snapshot", "save", saved));

    var done = new AtomicBoolean();
    ScenarioRun.Step saves =
        () -> {
          for (int i = 0; i < MAX_SAVES && !done.get(); i++) {
            run.client(member, 0, "snapshot", "save", saved + i);
          }
        };
    var during = run.loadDuring(puts, member, plan.seconds(), saves, () -> done.set(true));
    run.report(Reading.millis(name + "p99 of 1,000 puts/s during saves"), during.p99Micros() / 1e3);

    run.timeRestore(name + "restore to the first read", member, saved);
  }

  /** Times each command from exec to exit. The first pass fills the page cache. */
  private void commands() throws SuiteException {
    var members = run.start(3);
    String client = "ETCDCTL_ENDPOINTS=" + members.layout().clientUrl(0) + " " + run.client() + " ";
    long revision = members.gateway(0).put().orElseThrow(() -> new SuiteException("a put failed"));
    var commands = new LinkedHashMap<String, String>();
    Stream.of(
            "put key value",
            "get key",
            "del none",
            "lease grant 60",
            "lease list",
            "lock name true",
            "member list",
            "endpoint status")
        .forEach(command -> commands.put(command, client + command));
    commands.put(
        "txn", "printf 'version(\"key\") > \"0\"\\n\\nget key\\n\\n\\n' | " + client + "txn");
    // A watch ends only when its command fails, so its output shows whether it has worked.
    commands.put("watch", client + "watch probe --rev=" + revision + " -- false | grep probe");
    for (int pass = 0; pass <= plan.seconds(); pass++) {
      for (var command : commands.entrySet()) {
        ScenarioRun.Step step = () -> run.workspace().run(command.getValue(), List.of());
        if (pass == 0) {
          step.run();
        } else {
          run.time("command '" + command.getKey() + "'", step);
        }
      }
    }
  }

  /** {@code keelson up} starts its own members; this measures that command. */
  private void up() throws SuiteException {
    Path directory = run.workspace().directory("up");
    int port = Ports.freeBase();
    var command = new ArrayList<>(Store.shell(run.client()));
    command.addAll(List.of("up", "--port-base=" + port, "--data-dir=" + directory.resolve("data")));
    Path log = directory.resolve("log");
    for (String cluster : List.of("a new cluster", "an existing cluster")) {
      long began = System.nanoTime();
      var up = run.workspace().start(command, log);
      Members.await(
          "keelson up to serve reads",
          20,
          () -> {
            if (!up.isAlive()) {
              throw new SuiteException("keelson up exited during startup: " + Members.end(log));
            }
            return Ports.ofUp(port).allMatch(client -> new Gateway(client).serves());
          });
      run.report(Reading.millis("keelson up with " + cluster), (System.nanoTime() - began) / 1e6);
      var all = Stream.concat(Stream.of(up.toHandle()), up.descendants()).toList();
      all.forEach(ProcessHandle::destroy);
      for (var process : all) {
        Workspace.await(process);
      }
    }
  }
}
