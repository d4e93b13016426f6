package dev.keelson.cli.doctor;

import dev.keelson.cli.ctl.print.JsonObject;
import dev.keelson.cli.ctl.print.Output;
import dev.keelson.server.maintenance.diagnosis.Finding;
import java.util.List;
import java.util.Locale;

/** Prints what {@code doctor} has found. */
final class FindingsPrinter {
  private FindingsPrinter() {}

  /** For people. */
  static void text(Output out, List<Finding> found) {
    if (found.stream().allMatch(FindingsPrinter::isNote)) {
      out.line("Nothing is wrong.");
    }
    for (var one : found) {
      out.escapedLine("%s  %s %s".formatted(nameOf(one), one.about(), one.problem()));
      out.escapedLine("         " + one.advice());
    }
  }

  private static boolean isNote(Finding finding) {
    return finding.level() == Finding.Level.NOTE;
  }

  private static String nameOf(Finding finding) {
    return switch (finding.level()) {
      case NOTE -> "note   ";
      case WARNING -> "warning";
      case ACT_NOW -> "ACT NOW";
    };
  }

  /** For programs. Notes have their own list, so a healthy cluster has no findings. */
  static void json(Output out, List<Finding> found) {
    var problems = found.stream().filter(one -> !isNote(one)).toList();
    var notes = found.stream().filter(FindingsPrinter::isNote).toList();
    String json =
        JsonObject.escaped(
            all ->
                all.allObjects("findings", problems, FindingsPrinter::fields)
                    .objects("notes", notes, FindingsPrinter::fields));
    out.line(json);
  }

  private static void fields(JsonObject json, Finding finding) {
    json.text("level", finding.level().name().toLowerCase(Locale.ROOT))
        .text("about", finding.about())
        .text("problem", finding.problem())
        .text("advice", finding.advice());
  }
}
