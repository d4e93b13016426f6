package dev.keelson.benchextra.results;

import dev.keelson.bench.SuiteGenerator;
import dev.keelson.bench.suite.Members;
import dev.keelson.bench.suite.Store;
import dev.keelson.bench.suite.SuiteSession;
import dev.keelson.bench.suite.Workspace;
import dev.keelson.benchextra.kubernetes.ApiServerStart;
import dev.keelson.benchextra.kubernetes.ControlPlaneTrial;
import dev.keelson.clientbench.Comparison;
import dev.keelson.examples.kubernetes.Programs;
import java.io.IOException;
import java.io.PrintWriter;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Runs the steps on the real programs. */
final class Measuring {
  static final String JETCD = "jetcd";
  static final String CLIENT = "Keelson client";

  // Fault tests run in parts of these sizes, which is the most that an interruption loses.
  private static final int PART_SEEDS = 2_500;
  private static final int PART_MINUTES = 10;

  private static final Map<String, String> CLIENT_BENCHMARKS =
      Map.of(
          "get", "gets, 16 threads",
          "put", "puts, 16 threads",
          "putLater", "asynchronous puts, 64 in flight",
          "watchFanOut", "events to 100 watchers",
          "watchRoundTrip", "a put and its event");

  private final Sizes sizes;
  private final Subjects subjects;
  private final Shell shell;
  private final Workspace workspace;
  private final SuiteSession suite;
  private final Recorder recorder;

  Measuring(
      Sizes sizes,
      Subjects subjects,
      Shell shell,
      Workspace workspace,
      Recorder recorder,
      PrintWriter log) {
    this.sizes = sizes;
    this.subjects = subjects;
    this.shell = shell;
    this.workspace = workspace;
    this.recorder = recorder;
    this.suite = new SuiteSession(new SuiteGenerator(), workspace, log);
  }

  /** Checks everything that would otherwise fail after many minutes. */
  void check() throws IOException, InterruptedException {
    if (sizes.steps().contains(Step.TIMELINE) || sizes.steps().contains(Step.OUTAGES)) {
      shell.output(
          "CGO_ENABLED=0 go build -C tools/bench/src/main/go/stall -o \"$PWD\"/"
              + Sizes.STALL_TOOL);
    }
    for (var step : sizes.steps()) {
      if (step.stores != Step.Stores.NONE) {
        recorder.requireSizes(step, sizes.command(step));
      }
      if (step == Step.CONTROL_PLANE || step == Step.API_SERVER) {
        kubernetes();
      }
    }
  }

  void run(Step step) throws IOException {
    switch (step) {
      case SIMULATOR -> simulator();
      case CHAOS -> chaos();
      case RETEST -> retest();
      default -> {
        for (int round = 1; round <= sizes.rounds(step); round++) {
          for (var store : Store.order(stores(step), round)) {
            int number = round;
            recorder.record(
                step,
                round,
                store.name(),
                sizes.command(step),
                found -> measure(step, store, number, found));
          }
        }
      }
    }
  }

  private List<Store> stores(Step step) {
    if (step.stores == Step.Stores.CLIENTS) {
      String server = subjects.stores().getLast().command();
      return List.of(new Store(JETCD, server), new Store(CLIENT, server));
    }
    return subjects.stores().stream()
        .filter(store -> step.stores == Step.Stores.ALL || !store.name().equals(Subjects.ETCD))
        .filter(store -> !(sizes.skipsNative(step) && store.name().equals(Store.NATIVE)))
        .toList();
  }

  private void measure(Step step, Store store, int round, Run.Found found) throws Exception {
    try {
      switch (step) {
        case CONTROL_PLANE ->
            ControlPlaneTrial.run(kubernetes(), forKubernetes(store), sizes.nodes, 5 * sizes.nodes)
                .forEach(found::add);
        case API_SERVER ->
            ApiServerStart.run(kubernetes(), forKubernetes(store), sizes.objects)
                .forEach(found::add);
        case CLIENT -> client(store, found);
        default -> {
          var request =
              sizes.request(
                  step,
                  "--etcdctl=" + subjects.etcd("etcdctl"),
                  "--etcdutl=" + subjects.etcd("etcdutl"));
          found.notes().addAll(suite.run(request, store, round, found::add));
        }
      }
    } finally {
      workspace.clear();
    }
  }

  private Programs kubernetes() throws IOException {
    var folders = Programs.usualFolders(System.getenv().getOrDefault("PATH", ""), shell.root());
    return Programs.in(folders).orElseThrow(() -> new IOException(Programs.hint(shell.root())));
  }

  private Members forKubernetes(Store store) throws Exception {
    return Members.start(store, workspace, 3, "--watch-progress-notify-interval=5s");
  }

  /** Each client gets new members, which an unmeasured load has warmed up. */
  private void client(Store store, Run.Found found) throws Exception {
    var endpoints =
        Members.start(store, workspace, 3).endpoints().stream()
            .map(url -> url.replace("http://", ""))
            .toList();
    new SuiteGenerator()
        .run(
            List.of(
                "mixed",
                "--endpoints=" + String.join(",", endpoints),
                "--no-prefill",
                "--conns=6",
                "--clients=48",
                "--warmup=0",
                "--seconds=" + 3 * sizes.seconds()));
    var length = Duration.ofSeconds(sizes.seconds());
    var comparison =
        new Comparison(endpoints, sizes.clientWarmup(), Duration.ofSeconds(1), length, "", 1);
    for (var measured : comparison.measure(store.name().equals(JETCD) ? JETCD : "keelson")) {
      String title = CLIENT_BENCHMARKS.getOrDefault(measured.benchmark(), measured.benchmark());
      found.add(title + ", " + measured.unit().replace("us/op", "µs"), measured.score());
      found.add(title + ": CPU time, µs/op", measured.cpuMicros());
      found.add("threads", (double) measured.threads());
    }
  }

  private void simulator() throws IOException {
    for (int part = 1; ; part++) {
      var done = recorder.figures();
      long first = (long) done.sum(Step.SIMULATOR, FaultTests.SEEDS);
      if (first >= sizes.seeds) {
        return;
      }
      long count = Math.min(PART_SEEDS, sizes.seeds - first);
      String command =
          "./dev simulate --seed=%d --seeds=%d --replay=100 --threads=%d --keep-going"
              .formatted(first, count, sizes.threads);
      int round = part;
      Recorder.Work work = found -> new FaultTests(shell).simulate(command, round, found);
      // An error of the simulator itself ends a part early, and would end the next one, too.
      if (!recorder.record(Step.SIMULATOR, round, Store.KEELSON, command, work)
          || recorder.figures().sum(Step.SIMULATOR, FaultTests.SEEDS) == first) {
        return;
      }
    }
  }

  private void retest() throws IOException {
    for (int seed : FaultTests.failedSeeds(recorder.figures())) {
      String command = "./dev simulate --seed=%d --seeds=1 --no-shrink".formatted(seed);
      String commit = recorder.origin().commit();
      Recorder.Work work = found -> new FaultTests(shell).retest(command, seed, commit, found);
      recorder.record(Step.RETEST, seed, Store.KEELSON, command, work);
    }
  }

  private void chaos() throws IOException {
    for (int part = 1; ; part++) {
      var done = recorder.figures();
      double left = sizes.chaosMinutes - done.sum(Step.CHAOS, FaultTests.MINUTES);
      if (left < 0.01 || done.sum(Step.CHAOS, FaultTests.VERDICT + "VIOLATED") > 0) {
        return;
      }
      double minutes = Math.min(PART_MINUTES, left);
      // One scenario alone takes a new seed every two minutes.
      String command =
          "./dev chaos --scenario=%s --seed=%d --minutes=%s"
              .formatted(
                  Store.quoted(sizes.chaosScenario),
                  part * PART_MINUTES,
                  new BigDecimal(String.format(Locale.ROOT, "%.3f", minutes))
                      .stripTrailingZeros()
                      .toPlainString());
      int round = part;
      Recorder.Work work = found -> new FaultTests(shell).chaos(command, round, minutes, found);
      if (!recorder.record(Step.CHAOS, round, Store.KEELSON, command, work)) {
        return;
      }
    }
  }
}
