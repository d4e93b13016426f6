package dev.keelson.bench.suite;

import java.util.Locale;

/** Deletes a prefix with one request, at two sizes that show how the cost grows. */
final class LargeDeletes {
  /** The prefix {@code bench/} as a range, in Base64. */
  private static final String RANGE = "\"key\":\"YmVuY2gv\",\"range_end\":\"YmVuY2gw\"";

  private final ScenarioRun run;

  LargeDeletes(ScenarioRun run) {
    this.run = run;
  }

  void run() throws SuiteException {
    measure(Math.max(1, run.keys() / 10));
    run.workspace().clear();
    measure(run.keys());
  }

  private void measure(int keys) throws SuiteException {
    var member = run.start(1);
    String fill = "get --rate 1 --timeout 600000 --key-size 100 --value-size 256 --keys " + keys;
    run.load(fill, member, 0, 1);
    run.workspace().sync();
    var gateway = member.gateway(0);
    long before = gateway.revision();
    run.timeAndPeakMemory(
        String.format(Locale.ROOT, "delete of %,d keys", keys),
        member,
        () -> {
          // A delete that outlasts the timeout of the client or the store still takes effect.
          if (gateway.ask("v3/kv/deleterange", "{" + RANGE + "}").isEmpty()) {
            Members.await("the delete", 20, () -> gateway.serves() && gateway.revision() > before);
          }
        });
    String left = gateway.ask("v3/kv/range", "{" + RANGE + ",\"count_only\":true}");
    if (left.isEmpty() || left.contains("\"count\"")) {
      throw new SuiteException("cannot confirm that the delete removed all keys: " + left);
    }
  }
}
