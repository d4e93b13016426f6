package dev.keelson.cli.ctl;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.client.KeelsonClient;
import dev.keelson.client.Put;
import dev.keelson.testing.Seeds;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
@Tag("safety")
@Timeout(300)
class EditCommandTest {
  @TempDir private static Path directory;
  private static TestMember member;
  private static KeelsonClient client;

  @BeforeAll
  static void start() {
    member = TestMember.start(directory.resolve("member"));
    client = member.connect();
  }

  @AfterAll
  static void stop() {
    client.close();
    member.close();
  }

  /** The script gets the file as $1. */
  private static Map<String, String> withEditor(String script) throws IOException {
    var environment = new HashMap<>(member.environment());
    environment.put(
        "EDITOR",
        "sh " + Files.writeString(Files.createTempFile(directory, "editor", ".sh"), script));
    return environment;
  }

  private static String value(String key) {
    return client.kv().get(key).orElseThrow().value().utf8();
  }

  /** Returns the text that the command has kept, and removes its file. */
  private static String keptText(Run run) throws IOException {
    Path file = Path.of(run.said().replaceFirst("(?s).* < (\\S+)\n.*", "$1"));
    String text = Files.readString(file);
    Files.delete(file);
    return text;
  }

  @Test
  void editKeepsTheLeaseAndDropsTheEditorsFinalLineFeed() throws IOException {
    try (var lease = client.leases().keep(Duration.ofMinutes(10))) {
      var _ = client.kv().run(Put.of("/color", "red").withLease(lease.id()));
      var editor = withEditor("echo blue >\"$1\"");

      assertThat(Run.of("edit /color", editor).said()).contains("Saved as revision");
      assertThat(value("/color")).isEqualTo("blue");
      assertThat(client.kv().get("/color").orElseThrow().lease()).isEqualTo(lease.id());
      assertThat(Run.of("edit /color", editor).said()).contains("No changes");
      assertThat(Run.of("edit /new --exact", editor).exitCode()).isZero();
      assertThat(value("/new")).isEqualTo("blue\n");
    }
  }

  @Test
  void editDropsTheEditorsFinalCrlf() throws IOException {
    client.kv().put("/dos", "a=1\r\nb=2");
    client.kv().put("/cr", "a=1\r");

    assertThat(Run.of("edit /dos", withEditor("printf '\\r\\n' >>\"$1\"")).said())
        .contains("No changes");
    assertThat(Run.of("edit /cr", withEditor("echo >>\"$1\"")).said()).contains("No changes");
  }

  @Test
  void oversizedValueNamesTheLimit() throws IOException {
    for (int bytes : new int[] {1_600_000, 3_000_000}) {
      var editor = withEditor("head -c " + bytes + " /dev/zero | tr '\\0' x >\"$1\"");

      Run run = Run.of("edit /large", editor);

      assertThat(run.said()).contains("--max-request-bytes");
      assertThat(keptText(run)).hasSize(bytes);
    }
  }

  @Test
  void invalidJsonFailedEditorAndBinaryValueSaveNothing() throws IOException {
    client.kv().put("/json", "{\"a\":1}");
    client.kv().put("/binary", "k8s\0");

    Run invalid = Run.of("edit /json", withEditor("printf { >\"$1\""));
    Run failed = Run.of("edit /json", withEditor("printf {} >\"$1\"; exit 3"));

    assertThat(invalid.said()).contains("not valid JSON");
    assertThat(failed.said()).contains("exited with code 3");
    assertThat(List.of(keptText(invalid), keptText(failed))).containsExactly("{", "{}");
    assertThat(value("/json")).isEqualTo("{\"a\":1}");
    assertThat(Run.of("edit /binary", withEditor("exit 9")).said()).contains("binary value");
  }

  @Test
  void changeDuringTheEditIsNotOverwritten() throws Exception {
    client.kv().put("/shared", "old");
    Path pipe = directory.resolve("pipe");
    assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor()).isZero();
    var edit = RunningCommand.start(withEditor("cat " + pipe + " >\"$1\""), "edit", "/shared");

    try (var typing = Files.newOutputStream(pipe)) { // opens once the editor reads
      client.kv().put("/shared", "theirs");
      typing.write("mine".getBytes(UTF_8));
    }

    Run run = edit.awaitEnd();
    assertThat(run.exitCode()).isOne();
    assertThat(run.said()).contains("the key has changed");
    assertThat(keptText(run)).isEqualTo("mine");
    assertThat(value("/shared")).isEqualTo("theirs");
  }

  @Test
  void valueIsWhatWasTypedOrStaysUnchangedHoweverTheEditorSaves() throws IOException {
    var random = new Random(Seeds.one(EditCommandTest.class));
    Path saved = directory.resolve("saved");
    var editor = withEditor("cat " + saved + " >\"$1\"");
    for (int round = 0; round < 60; round++) {
      boolean json = random.nextBoolean();
      String end = random.nextBoolean() ? "\n" : "";
      String template = (json ? "{\n\"a\": \"%s\"}" : "# note\na=%s") + end;
      String word = List.of("plain", "café", "a\"b", "two\nlines").get(random.nextInt(4));
      String before = template.replace("%s", "old");
      String typed = template.replace("%s", word);
      var charset =
          List.of(UTF_8, UTF_8, StandardCharsets.ISO_8859_1, StandardCharsets.UTF_16LE)
              .get(random.nextInt(4));
      boolean latin = charset.equals(StandardCharsets.ISO_8859_1);
      String text =
          (!latin && random.nextBoolean() ? Character.toString(0xfeff) : "")
              + typed
              + (end.isEmpty() && random.nextBoolean() ? "\n" : "");
      Files.writeString(saved, random.nextBoolean() ? text.replace("\n", "\r\n") : text, charset);
      client.kv().put("/typed", before);

      Run run = Run.of("edit /typed", editor);

      boolean wide = charset.equals(StandardCharsets.UTF_16LE);
      boolean refused =
          wide || (latin && word.equals("café")) || (json && !word.matches("\\p{L}+"));
      assertThat(value("/typed")).as(run.said()).isEqualTo(refused ? before : typed);
      assertThat(run.exitCode()).isEqualTo(refused ? 1 : 0);
      if (refused) {
        assertThat(run.said()).contains(wide ? "line 1" : "line 2");
        Path kept = Path.of(run.said().replaceFirst("(?s).* < (\\S+)\n.*", "$1"));
        assertThat(kept).hasSameBinaryContentAs(saved);
        Files.delete(kept);
      }
    }
  }
}
