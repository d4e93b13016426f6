package dev.keelson.bench.suite;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** What clients see while one of three members has a slow disk, has a hung disk, or is paused. */
final class Stalls {
  /** Clients may fail for this long after a disk hangs. */
  private static final int GRACE_MILLIS = 3_000;

  private static final int GETS = 3;

  private final ScenarioRun run;
  private final int warmupSeconds;
  private final int seconds;

  Stalls(ScenarioRun run, Plan plan) {
    this.run = run;
    this.warmupSeconds = plan.warmupSeconds(Load.STALLS);
    this.seconds = plan.measuredSeconds(Load.STALLS);
  }

  void measure() throws SuiteException {
    for (String role : List.of("follower", "leader")) {
      var log = observe(role, SlowDisk.SLOW);
      report("healthy " + role + " disk: p99", "ms", log.p99Millis(-warmupSeconds * 500.0, -1_000));
      report("slow " + role + " disk: p99", "ms", log.p99Millis(0, Double.MAX_VALUE));
      report(
          "slow " + role + " disk: p99 after the first 10 s",
          "ms",
          log.p99Millis(10_000, Double.MAX_VALUE));
      report("slow " + role + " disk: failed", "calls", (double) log.failedCalls(0));
    }
    if (!run.omitsHungDisks()) {
      hangDisks();
    }
    getWithPausedMember();
  }

  private void hangDisks() throws SuiteException {
    for (String role : List.of("follower", "leader")) {
      var log = observe(role, SlowDisk.HUNG, "--auth");
      String fault = "hung " + role + " disk: ";
      report(fault + "failed", "calls", (double) log.failedCalls(0));
      report(fault + "failed after the first 3 s", "calls", (double) log.failedCalls(GRACE_MILLIS));
      report(fault + "silence of an open stream", "ms", log.silenceMillis("stream", seconds * 1e3));
      report(fault + "silence of a watch", "ms", log.silenceMillis("watch", seconds * 1e3));
      report(fault + "lost with all endpoints", "sessions", log.survived("session") ? 0 : 1);
      report(fault + "lost with one endpoint", "sessions", log.survived("pinned-session") ? 0 : 1);
    }
  }

  /** Each fault gets new members, because a member remembers its earlier stalls. */
  private StallLog observe(String role, String delay, String... flags) throws SuiteException {
    Path tool = run.stallTool().orElseThrow(() -> new SuiteException("--stall-tool is missing"));
    var members = run.newTlsMembers(3);
    var disk = members.useSlowDisk(0, tool);
    members.startAll();
    var arguments = new ArrayList<>(List.of(flags));
    arguments.addAll(members.layout().clientFlags());
    arguments.add("--endpoints=" + String.join(",", members.endpoints()));
    arguments.add("--control=" + disk.control());
    arguments.add("--delay=" + delay);
    arguments.add("--leads=" + role.equals("leader"));
    arguments.addAll(List.of("--warmup=" + warmupSeconds + "s", "--duration=" + seconds + "s"));
    Path output = members.layout().directory().resolve("observations");
    run.workspace()
        .run(
            ">%s %s clients"
                .formatted(Store.quoted(output.toString()), Store.quoted(tool.toString())),
            arguments);
    disk.requireEffect(delay);
    if (!members.endings().isEmpty()) {
      throw new SuiteException("a member did not survive the disk fault");
    }
    try {
      return StallLog.parse(Files.readAllLines(output));
    } catch (IOException e) {
      throw new SuiteException("cannot read " + output + ": " + e);
    }
  }

  private void getWithPausedMember() throws SuiteException {
    String fault = "paused first endpoint: ";
    var members = run.newTlsMembers(3).startAll();
    int paused = (members.leader() + 1) % 3;
    var urls = IntStream.range(0, 3).mapToObj(i -> members.endpoints().get((paused + i) % 3));
    var get =
        new ArrayList<>(List.of("get", "key", "--endpoints=" + String.join(",", urls.toList())));
    get.addAll(members.layout().clientFlags());
    run.workspace().run(run.client(), get); // Shows that only the pause can fail the command.
    members.signal(paused, "STOP");
    int failed = 0;
    for (int i = 0; i < GETS; i++) {
      long began = System.nanoTime();
      try {
        run.workspace().run(run.client(), get);
      } catch (SuiteException e) {
        failed++;
      }
      report(fault + "time of get", "ms", (System.nanoTime() - began) / 1e6);
    }
    report(fault + "failed of " + GETS, "gets", failed);
  }

  private void report(String description, String unit, double value) {
    run.report(Reading.of(Reading.Section.FAILOVER, description, unit), value);
  }
}
