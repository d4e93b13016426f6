package dev.keelson.cli.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.api.etcdserverpb.AlarmRequest;
import dev.keelson.api.etcdserverpb.AlarmRequest.AlarmAction;
import dev.keelson.api.etcdserverpb.AlarmType;
import dev.keelson.api.etcdserverpb.MaintenanceGrpc;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;

/**
 * Command lines with what etcdctl printed for them, in a file. Ids, sizes and times are masked.
 *
 * <p>{@code -Dkeelson.etcdctl=PROGRAM} runs that etcdctl instead, and writes the file anew.
 */
final class Transcript {
  private static final Path SOURCES = Path.of("src/test/resources/dev/keelson/cli/ctl");

  /** Stands for a command that etcdctl lacks. */
  private static final String ALARM = "(an alarm is raised)";

  private record Mask(Pattern pattern, String replacement) {
    static Mask of(String pattern, String replacement) {
      return new Mask(Pattern.compile(pattern), replacement);
    }
  }

  /** Patterns for values that differ between runs, in the order of their use. */
  private static final List<Mask> MASKS =
      List.of(
          // A log, with times in it.
          Mask.of("(?m)^(\\{\"level\":|Warning: ).*\n", ""),
          Mask.of(
              "\"(cluster_id|member_id|memberID|raft_term|lease|id|ID|leader|authRevision)\""
                  + ":\"?\\w+\"?",
              "\"$1\":N"),
          Mask.of("\"(ttl|hash|raft\\w+|dbSize\\w*)\":\\d+", "\"$1\":N"),
          Mask.of(
              "\"(ClusterID|MemberID|Leader|RaftTerm|ID|Lease|PrevLease|TTL|Hash|DBSize\\w*"
                  + "|Raft\\w+)\" : \\w+",
              "\"$1\" : N"),
          Mask.of("memberID:\\d+ +alarm", "memberID:N alarm"),
          Mask.of("remaining\\(\\d+s\\)", "remaining(Ns)"),
          Mask.of("(?m)^AuthRevision: \\d+$", "AuthRevision: N"),
          // Short ids are padded with spaces to the same width.
          Mask.of("((?<= ) +)?\\b[0-9a-f]{12,16}\\b", "ID"),
          // Columns of tables are as wide as what they hold.
          Mask.of("─+", "─"),
          Mask.of("(?<=│) +| +(?=│)", " "),
          Mask.of("\\d+(\\.\\d+)? [kMG]?B\\b", "SIZE"),
          Mask.of("\\d+%", "N%"),
          Mask.of(
              "(true|false)(,| │) (true|false)(,| │) \\d+(,| │) \\d+(,| │) \\d+", "$1$2 $3$4 N"),
          Mask.of("(CLIENT(?:,| │)) \\d+", "$1 N"),
          Mask.of("\"took\":\"[^\"]+\"", "\"took\":\"TIME\""),
          Mask.of("(took = |took |\"Took\" : |(?:true|false) │ )[0-9.]+[nµm]?s", "$1TIME"));

  private static final Pattern GRANTED =
      Pattern.compile("(?m)^lease (\\w+) granted with TTL\\(\\d+s\\)$");
  private static final Pattern ADDED = Pattern.compile("Member +(\\w+) added");

  private final String file;
  private final Program program;
  private final TestMember member;
  private final Map<String, String> known = new HashMap<>();

  /** A command line with its input and its expected output. */
  private record Step(String line, List<String> input, String expected) {
    private String text(String output) {
      String typed =
          input.stream().map(text -> ("< " + text).strip() + "\n").collect(Collectors.joining());
      return "$ " + line + "\n" + typed + (output.isEmpty() ? "" : output + "\n");
    }
  }

  /** Runs a command line of a step. */
  @FunctionalInterface
  private interface Runner {
    Run run(List<String> words, String input) throws IOException, InterruptedException;
  }

  Transcript(String file, Program program, TestMember member) {
    this.file = file;
    this.program = program;
    this.member = member;
  }

  /** A test for each command line, to be run in order. */
  Stream<DynamicTest> tests() throws IOException {
    String etcdctl = System.getProperty("keelson.etcdctl", "");
    if (!etcdctl.isEmpty()) {
      return Stream.of(DynamicTest.dynamicTest("recorded anew", () -> record(etcdctl)));
    }
    Runner own = (words, input) -> Run.of(Run.call(program, words, member.environment()), input);
    return steps().stream()
        .map(
            step ->
                DynamicTest.dynamicTest(
                    step.line(),
                    () ->
                        assertThat(byName(output(step, own)))
                            .isEqualTo(byName(masked(step.expected())))));
  }

  private void record(String etcdctl) throws IOException, CtlException, InterruptedException {
    var text = new StringBuilder();
    for (Step step : steps()) {
      text.append(step.text(output(step, (words, input) -> real(etcdctl, words, input))));
    }
    Files.writeString(SOURCES.resolve(file), text);
  }

  private Run real(String etcdctl, List<String> words, String input)
      throws IOException, InterruptedException {
    var line = new ArrayList<>(List.of(etcdctl));
    line.addAll(words);
    var builder = new ProcessBuilder(line).redirectErrorStream(true);
    builder.environment().putAll(member.environment());
    Process process = builder.start();
    try (var stdin = process.getOutputStream()) {
      stdin.write(input.getBytes(StandardCharsets.UTF_8));
    }
    String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    return new Run(process.waitFor(), said);
  }

  private String output(Step step, Runner runner)
      throws IOException, CtlException, InterruptedException {
    if (step.line().equals(ALARM)) {
      raiseAlarm();
      return "";
    }
    String line = step.line();
    for (var one : known.entrySet()) {
      line = line.replace("$" + one.getKey(), one.getValue());
    }
    String input = step.input().stream().map(text -> text + "\n").collect(Collectors.joining());
    Run ran = runner.run(Quoted.words(line), input);
    remember("LEASE", GRANTED, ran.said());
    remember("MEMBER", ADDED, ran.said());
    String said =
        ran.said()
            .replaceAll("https?://" + member.endpoint(), "http://CLIENT")
            .replaceAll("https?://" + member.peer(), "http://PEER")
            .replace(member.endpoint(), "CLIENT")
            .replace(member.peer(), "PEER");
    String exit = ran.exitCode() == 0 ? "" : "\n[exit " + ran.exitCode() + "]";
    return (masked(said).stripTrailing() + exit).strip();
  }

  private void raiseAlarm() {
    var request =
        AlarmRequest.newBuilder()
            .setAction(AlarmAction.ACTIVATE)
            .setAlarm(AlarmType.NOSPACE)
            .setMemberID(1234);
    try (var client = member.connect()) {
      var _ = client.raw().change(MaintenanceGrpc.getAlarmMethod(), request.build()).join();
    }
  }

  private void remember(String name, Pattern pattern, String said) {
    var found = pattern.matcher(said);
    if (found.find()) {
      known.put(name, found.group(1));
    }
  }

  private static String masked(String said) {
    String masked = said;
    for (Mask mask : MASKS) {
      masked = mask.pattern().matcher(masked).replaceAll(mask.replacement());
    }
    return masked;
  }

  /** Sorts members by name: their ids, which determine the order, differ between runs. */
  private static String byName(String said) {
    var lines = new ArrayList<String>();
    for (String line : said.split("\n", -1)) {
      if (line.startsWith("ETCD_INITIAL_CLUSTER=")) {
        var members = new ArrayList<>(List.of(line.split("[\",]", -1)));
        members.sort(Comparator.naturalOrder());
        lines.add(members.toString());
      } else {
        lines.add(line);
      }
    }
    if (said.startsWith("ID, ")) {
      lines.sort(Comparator.naturalOrder());
    }
    return String.join("\n", lines);
  }

  private List<Step> steps() throws IOException {
    try (InputStream stream = Transcript.class.getResourceAsStream(file)) {
      byte[] bytes = Objects.requireNonNull(stream, file).readAllBytes();
      var steps = new ArrayList<Step>();
      for (String part : new String(bytes, StandardCharsets.UTF_8).split("(?m)^\\$ ", -1)) {
        if (!part.isEmpty()) {
          steps.add(step(part.lines().toList()));
        }
      }
      return steps;
    }
  }

  private static Step step(List<String> lines) {
    int at = 1;
    var input = new ArrayList<String>();
    while (at < lines.size() && lines.get(at).startsWith("<")) {
      input.add(lines.get(at).replaceFirst("^< ?", ""));
      at++;
    }
    String expected = String.join("\n", lines.subList(at, lines.size())).strip();
    return new Step(lines.getFirst(), input, expected);
  }
}
