package dev.keelson.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.cli.ctl.Run;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** The output of one run of {@code keelson doctor}, read as an operator reads it. */
record DoctorReport(Run run, List<Entry> entries) {
  /** What depends on the machine that runs the tests. */
  private static final Pattern OF_THE_MACHINE =
      Pattern.compile(
          "slow disk|does not keep up|too little memory|CPUs|low limit on open files|nearly full");

  /**
   * A finding.
   *
   * @param text what it is about, and the problem
   */
  record Entry(String level, String text, String advice) {
    /** The command in the advice that begins with these words, without {@code keelson}. */
    String command(String words) {
      var found = Pattern.compile("`keelson (" + words + "[^`]*)`").matcher(advice);
      assertThat(found.find()).as("'%s' in: %s", words, advice).isTrue();
      return found.group(1);
    }
  }

  static DoctorReport of(String arguments, Map<String, String> environment) {
    Run run = Run.of(("doctor " + arguments).strip(), environment);
    var lines = run.said().lines().filter(line -> !line.equals("Nothing is wrong.")).toList();
    var entries = new ArrayList<Entry>();
    for (int i = 0; i + 1 < lines.size(); i += 2) {
      String line = lines.get(i);
      entries.add(
          new Entry(line.substring(0, 9).strip(), line.substring(9), lines.get(i + 1).strip()));
    }
    return new DoctorReport(run, entries);
  }

  /** The only finding about this subject whose problem contains the phrase. */
  Entry about(String subject, String phrase) {
    var found =
        entries.stream()
            .filter(one -> one.text.startsWith(subject) && one.text.contains(phrase))
            .toList();
    assertThat(found).as("'%s ... %s' in:%n%s", subject, phrase, run.said()).hasSize(1);
    return found.getFirst();
  }

  /** The findings that make the exit code, apart from those about the test machine. */
  List<Entry> problems() {
    return entries.stream()
        .filter(one -> !one.level.equals("note") && !OF_THE_MACHINE.matcher(one.text).find())
        .toList();
  }

  void assertHealthy() {
    assertThat(run.said()).doesNotStartWith("Error");
    assertThat(problems()).isEmpty();
    assertThat(run.exitCode() == 0)
        .as("exit code %d for:%n%s", run.exitCode(), run.said())
        .isEqualTo(entries.stream().allMatch(one -> one.level.equals("note")));
  }
}
