package dev.keelson.cli.ctl.print;

import dev.keelson.server.backup.Coverage;
import dev.keelson.server.backup.Problem;
import java.util.List;

/**
 * The result of {@code snapshot verify}.
 *
 * @param histories empty for a single file
 */
public record VerifyAnswer(
    String location, List<Coverage.History> histories, List<Problem> problems) implements Answer {
  public boolean isOk() {
    return problems.stream().allMatch(Problem::harmless);
  }

  @Override
  public void simple(Output out) {
    for (var history : histories) {
      for (var span : history.spans().reversed()) {
        out.line(
            "timeline %s: revisions %d to %d can be restored (%s to %s)"
                .formatted(
                    history.id(),
                    span.firstRevision(),
                    span.lastRevision(),
                    span.firstTime(),
                    span.lastTime()));
      }
    }
    problems.forEach(problem -> out.escapedLine(severity(problem) + ": " + problem.line()));
    out.line(location + (isOk() ? ": OK" : ": FAILED"));
  }

  private static String severity(Problem problem) {
    return problem.harmless() ? "warning" : "error";
  }

  @Override
  public String json() {
    return JsonObject.of(
        json ->
            json.raw("ok", Boolean.toString(isOk()))
                .raw("restorable", new CoverageAnswer(histories).json())
                .allObjects(
                    "problems",
                    problems,
                    (each, problem) ->
                        each.text("severity", severity(problem))
                            .text("file", problem.file())
                            .text("message", problem.line())));
  }
}
