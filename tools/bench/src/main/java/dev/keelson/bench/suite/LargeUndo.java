package dev.keelson.bench.suite;

import java.util.Locale;

/** Times {@code keelson undo} of a deleted prefix, before and after a compaction. */
final class LargeUndo {
  /** Counts the keys with the prefix {@code bench/}. */
  private static final String COUNT =
      "{\"key\":\"YmVuY2gv\",\"range_end\":\"YmVuY2gw\",\"count_only\":true}";

  private final ScenarioRun run;
  private final int keys;

  LargeUndo(ScenarioRun run) {
    this.run = run;
    this.keys = Math.max(1, run.keys() / 10);
  }

  void run() throws SuiteException {
    var members = run.start(3, "--backup-dir=" + run.workspace().directory("backups"));
    run.fill(members, keys, 256);
    measure(members, false);
    measure(members, true);
  }

  private void measure(Members members, boolean compacted) throws SuiteException {
    var gateway = members.gateway(0);
    run.client(members, 0, "del", "--prefix", "bench/", "--command-timeout=2m");
    String revision = Long.toString(gateway.revision());
    if (compacted && !gateway.compact()) {
      throw new SuiteException("cannot compact before the undo");
    }
    run.time(
        String.format(
            Locale.ROOT, "undo of %,d keys from the %s", keys, compacted ? "backups" : "store"),
        () -> run.client(members, 0, "undo", revision, "--yes"));
    String count = gateway.ask("v3/kv/range", COUNT);
    if (!count.contains("\"" + keys + "\"}")) {
      throw new SuiteException("the undo did not restore " + keys + " keys: " + count);
    }
  }
}
