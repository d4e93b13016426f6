package dev.keelson.cli.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.GsonBuilder;
import com.google.gson.JsonElement;
import com.google.gson.Strictness;
import dev.keelson.cli.KeelsonProcess;
import dev.keelson.member.testing.MemberSpec;
import dev.keelson.member.testing.Members;
import dev.keelson.member.testing.ProcessCluster;
import dev.keelson.testing.Seeds;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Stores control characters in keys, values and names, and checks what the commands and the server
 * log print. In the command lines, {@code @} stands for that text.
 */
@Timeout(600)
@Tag("full")
@Tag("safety")
class HostileTextTest {
  private static final Pattern UNSAFE =
      Pattern.compile("(?m)[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}&&[^\n\t]]|^FORGED");

  private static final String CHANGES =
      """
      put /k/@ @
      put /k/@ @@
      put /k/@/below @
      put /gone/@ @
      del /gone/@
      role add @
      role add root
      role grant-permission @ readwrite /k/@ --prefix
      user add @ --new-user-password=pw
      user grant-role @ @
      user grant-role @ root
      user add root:pw
      user grant-role root root
      auth enable
      put /k/@ @@@
      quota set /k/*/ --keys=1
      snapshot save DIR/FILE.db
      export /k/
      """;

  /** Each runs in every format that it supports. */
  private static final String REPORTS =
      """
      user list
      user get @
      user get @ --detail
      role list
      role get @
      member list
      endpoint status --cluster
      endpoint health --cluster
      status
      doctor
      top --once
      du /k/ --keys
      du /k/ --keys --snapshot=DIR/FILE.db
      tree /k/
      log
      history /k/@
      diff /k/@
      quota list
      undo /gone/ --to=5 --dry-run
      import DIR/FILE.json --dest-prefix=/@/ --dry-run
      snapshot status DIR/FILE.db
      snapshot verify DIR/FILE.db
      """;

  private static final String FAILURES =
      """
      put /k/@/over @
      user get no@
      quota set /k/@/ --keys=1
      role revoke-permission @ no@
      lease revoke @
      member add @ --peer-urls=@
      get k --@
      get k --user=no@ --password=pw
      import DIR/noFILE
      doctor DIR/noFILE
      recover DIR/noFILE
      snapshot status DIR/noFILE
      snapshot restore DIR/noFILE --data-dir=DIR/restored
      snapshot salvage DIR/noFILE DIR/salvaged.db
      migrate @ --dry-run
      """;

  private final SoftAssertions softly = new SoftAssertions();
  private final Map<String, String> environment = new HashMap<>();
  @TempDir private Path directory;
  private String text = "";

  static LongStream seeds() {
    return Seeds.of(HostileTextTest.class, 1);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void nothingControlsTheTerminal(long seed) throws Exception {
    text = hostile(new Random(seed));
    try (var cluster = ProcessCluster.prepare(Members.ofThisBuild(), 1, List.of())) {
      var member = cluster.member(0);
      var spec = member.spec();
      String name = ascii().replaceAll("\\p{javaWhitespace}", "");
      member.respecify(
          new MemberSpec(
              name,
              spec.dataDir(),
              spec.clientPort(),
              spec.peerPort(),
              name + "=" + spec.peerUrl(),
              spec.token(),
              spec.flags()));
      cluster.startAll();
      environment.put("KEELSON_ENDPOINTS", member.endpoint());
      environment.put("ETCDCTL_COMMAND_TIMEOUT", "120s");
      environment.put("ETCDCTL_DIAL_TIMEOUT", "120s");
      checkProcesses();

      environment.put("ETCDCTL_USER", text + ":pw");
      CHANGES
          .lines()
          .forEach(line -> softly.assertThat(run(line)).as(line).returns(0, Run::exitCode));
      String export = run("export /k/").said();
      Files.writeString(
          directory.resolve(ascii() + ".json"),
          export.substring(export.indexOf('{'), export.lastIndexOf('}') + 1));
      REPORTS.lines().forEach(this::checkFormats);
      FAILURES
          .lines()
          .forEach(line -> softly.assertThat(run(line).exitCode()).as(line).isNotZero());

      assertThat(Run.of(words("get /k/@"), "", environment).said()).contains(text.repeat(3));
      assertThat(
              Run.of(
                      Run.call(
                          Program.ETCDCTL,
                          words("role list --endpoints=" + member.endpoint()),
                          environment),
                      "")
                  .said())
          .contains(text);
      member.stop();
      check("server log", member.logText());
      var _ = run("doctor " + spec.dataDir());
      var _ = run("recover " + spec.dataDir());
    }
    softly.assertAll();
  }

  /** These messages do not pass through a command's {@link Terminal}. */
  private void checkProcesses() throws Exception {
    assertThat(run("put /e/@ @").exitCode()).isZero();
    assertThat(run("put /gone/@ @").exitCode()).isZero();
    for (String line :
        List.of(
            "elect /e me",
            "FILE",
            "up --FILE",
            "certificates /dev/null/FILE m1",
            "server --FILE")) {
      var command = KeelsonProcess.command(words(line).toArray(String[]::new));
      try (var process = KeelsonProcess.start(directory, environment, command)) {
        var _ = process.awaitLine("FORGED");
        check(line, process.logText());
      }
    }
  }

  private void checkFormats(String line) {
    softly.assertThat(run(line).said()).as(line).isNotEmpty().doesNotContain("Error:");
    var _ = run(line + " -w table");
    var _ = run(line + " -w fields");
    var strict = new GsonBuilder().setStrictness(Strictness.STRICT).create();
    run(line + " -w json")
        .said()
        .lines()
        .filter(one -> one.startsWith("{"))
        .forEach(json -> assertThat(strict.fromJson(json, JsonElement.class)).isNotNull());
  }

  private static String hostile(Random random) {
    var parts = new ArrayList<>(List.of("\u001b[2J", "\nFORGED", "\r", "\u007f", "\u2028"));
    parts.add(Character.toString(random.nextInt(1, 0x20)));
    parts.add(Character.toString(random.nextInt(0x80, 0xa0)));
    parts.add(Character.toString(random.nextInt(0x202a, 0x202f)));
    parts.add(Character.toString(random.nextInt(0x2066, 0x206a)));
    Collections.shuffle(parts, random);
    return "x" + String.join("", parts) + "x";
  }

  /** For file names and the arguments of processes, whose encoding depends on the locale. */
  private String ascii() {
    return text.replaceAll("\\P{ASCII}", "");
  }

  private List<String> words(String line) {
    return Stream.of(line.split(" "))
        .map(
            word ->
                word.replace("@", text)
                    .replace("FILE", ascii())
                    .replace("DIR", directory.toString()))
        .toList();
  }

  private Run run(String line) {
    Run run = Run.of(words(line), "", environment);
    check(line, run.said());
    return run;
  }

  private void check(String source, String output) {
    softly.assertThat(output).as(source).doesNotContainPattern(UNSAFE);
  }
}
