package dev.keelson.bench.suite;

import java.util.List;
import java.util.Locale;

/** Times {@code keelson du} as a user runs it, including the start of the command. */
record DiskUsage(ScenarioRun run) {
  private static final int REPETITIONS = 5;

  void measure() throws SuiteException {
    var member = run.start(1);
    run.fill(member, run.keys(), 256);
    // The command fails unless it has counted every key.
    String du =
        "%s du -w json --endpoints=%s | grep '\"total\":{\"keys\":%s,'"
            .formatted(run.client(), member.layout().clientUrl(0), run.keys());
    ScenarioRun.Step step = () -> run.workspace().run(du, List.of());
    String title = String.format(Locale.ROOT, "du of %,d keys", run.keys());
    run.time(title + ", directly after they were written", step);
    for (int i = 0; i < REPETITIONS; i++) {
      run.time(title, step);
    }
  }
}
