package dev.keelson.cli.undo;

import dev.keelson.cli.ctl.print.JsonObject;
import dev.keelson.cli.ctl.print.Output;
import java.util.List;
import java.util.function.Consumer;

/** Prints a plan and its outcome as one JSON object. */
final class JsonReport {
  private final Output out;

  JsonReport(Output out) {
    this.out = out;
  }

  /**
   * @param summary adds the fields that precede the lists of keys
   */
  void print(Plan plan, Outcome outcome, Consumer<JsonObject> summary) {
    String head = JsonObject.escaped(summary);
    out.text(head.substring(0, head.length() - 1));
    list("plan", plan.keys());
    list("skipped_while_writing", outcome.skipped());
    out.line("}");
  }

  private void list(String name, KeyList keys) {
    out.text(",\"" + name + "\":[");
    String separator = "";
    for (Step step : keys) {
      out.text(separator + JsonObject.escaped(json -> key(json, step, keys.diff(step))));
      separator = ",";
    }
    out.text("]");
  }

  private static void key(JsonObject json, Step step, List<String> diff) {
    json.text("action", step.action().id());
    if (step.key().isValidUtf8()) {
      json.text("key", step.key().toStringUtf8());
    }
    json.keyForms("key", step.key());
    json.number("changed_at", step.found().revision()).number("lease", step.listedLease());
    if (!diff.isEmpty()) {
      json.text("diff", String.join("\n", diff) + "\n");
    }
  }
}
