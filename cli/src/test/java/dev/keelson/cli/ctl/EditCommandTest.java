package dev.keelson.cli.ctl;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.mvccpb.KeyValue;
import dev.keelson.cli.Main;
import dev.keelson.cli.ctl.print.RawText;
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
import java.util.Optional;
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

  private static Path keptFile(Run run) {
    return Path.of(run.said().replaceFirst("(?s).* < (\\S+)\n.*", "$1"));
  }

  /** Returns the text that the command has kept, and removes its file. */
  private static String keptText(Run run) throws IOException {
    String text = Files.readString(keptFile(run));
    Files.delete(keptFile(run));
    return text;
  }

  private static Pasted shell() {
    return Pasted.typing(directory, member.environment());
  }

  /** Edits the key with an editor that saves the text after the action has run. */
  private static Run edit(String key, boolean exact, String text, Runnable meanwhile)
      throws Exception {
    Path pipe = directory.resolve("pipe");
    if (!Files.exists(pipe)) {
      assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor()).isZero();
    }
    var environment = withEditor("cat " + pipe + " >\"$1\"");
    String endpoints = "--endpoints=" + environment.remove("ETCDCTL_ENDPOINTS");
    var edit = RunningCommand.start(environment, "edit", endpoints, "--exact=" + exact, "--", key);
    try (var typing = Files.newOutputStream(pipe)) { // opens once the editor reads
      meanwhile.run();
      typing.write(text.getBytes(UTF_8));
    }
    return edit.awaitEnd();
  }

  /** Deletes the key if there is no value. */
  private static void store(String key, Optional<String> value, long lease) {
    var words =
        value.isEmpty()
            ? List.of("del", "--", key)
            : List.of("put", "--lease=" + Long.toHexString(lease), "--", key, value.get());
    assertThat(Run.of(words, "", member.environment()).exitCode()).isZero();
  }

  private static KeyValue stored(String key) {
    var request = RangeRequest.newBuilder().setKey(RawText.bytes(key)).build();
    return client.raw().read(KVGrpc.getRangeMethod(), request).join().getKvs(0);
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

    Run run = edit("/shared", false, "mine\n", () -> client.kv().put("/shared", "theirs"));

    assertThat(run.exitCode()).isOne();
    assertThat(run.said()).contains("the key has changed");
    assertThat(keptText(run)).isEqualTo("mine");
    assertThat(shell().follow(run.said(), "history")).contains("theirs");
    assertThat(value("/shared")).isEqualTo("theirs");
  }

  @Test
  void offeredCommandStoresWhatEditWouldHaveStored() throws Exception {
    var random = new Random(Seeds.one(EditCommandTest.class));
    var values = List.of("", "a", "a\n", "a\nb", "a\r\nb", "{\"a\":1}");
    var texts =
        List.of("", "\n", "[2]", "[2]\n", "[\r\n2]\r\n", Character.toString(0xfeff) + "[2]\n\n");
    try (var lease = client.leases().keep(Duration.ofMinutes(10))) {
      for (int round = 0; round < 40; round++) {
        String key = FollowUpTest.anyWord(random) + round + FollowUpTest.anyWord(random);
        var before =
            Optional.of(values.get(random.nextInt(values.size())))
                .filter(_ -> random.nextInt(6) > 0);
        var theirs = Optional.of("theirs").filter(_ -> before.isEmpty() || random.nextInt(3) > 0);
        long theirLease = theirs.isPresent() && random.nextBoolean() ? lease.id() : 0;
        String text = texts.get(random.nextInt(texts.size()));
        boolean exact = random.nextInt(4) == 0;
        store(key, before, 0);
        Run alone = edit(key, exact, text, () -> {});
        if (!alone.said().contains("Saved as revision")) {
          if (alone.exitCode() != 0) {
            Files.delete(keptFile(alone));
          }
          continue;
        }
        var expected = stored(key).getValue();
        boolean wasLeased = random.nextBoolean();
        store(key, before, wasLeased ? lease.id() : 0);

        Run conflict = edit(key, exact, text, () -> store(key, theirs, theirLease));
        shell().follow(conflict.said(), "put");

        assertThat(stored(key).getValue()).as(conflict.said()).isEqualTo(expected);
        assertThat(stored(key).getLease()).as(conflict.said()).isEqualTo(theirLease);
        assertThat(conflict.said().contains("has no lease"))
            .as(conflict.said())
            .isEqualTo(wasLeased && before.isPresent() && theirs.isEmpty());
        Files.delete(keptFile(conflict));
      }
    }
  }

  /** The offered command has a redirect, and names the user without the password. */
  @Test
  void commandWithRedirectedInputPromptsForThePassword() throws Exception {
    Path text = Files.writeString(directory.resolve("text"), "kept");
    String put =
        "\"$JAVA\" -XX:TieredStopAtLevel=1 %s put /prompted --user=root < \"$TEXT\""
            .formatted(Main.class.getName());
    var builder = new ProcessBuilder("script", "-qec", put, "/dev/null");
    builder.environment().putAll(member.environment());
    builder.environment().put("SHELL", "/bin/sh");
    builder.environment().put("JAVA", System.getProperty("java.home") + "/bin/java");
    builder.environment().put("CLASSPATH", System.getProperty("java.class.path"));
    builder.environment().put("TEXT", text.toString());
    Process terminal = builder.start();
    try (var screen = terminal.inputReader();
        var keyboard = terminal.outputWriter()) {
      var shown = new StringBuilder();
      for (int c = 0; c >= 0 && shown.indexOf("Password: ") < 0; shown.append((char) c)) {
        c = screen.read();
      }
      assertThat(shown).contains("Password: ");
      keyboard.write("secret\n");
      keyboard.flush();

      assertThat(screen.lines()).contains("OK").noneMatch(line -> line.contains("secret"));
      assertThat(value("/prompted")).isEqualTo("kept");
    } finally {
      terminal.destroy();
    }
  }

  @Test
  void commandOfferedUnderEtcdctlsNameIgnoresKeelsonsEndpoints() throws IOException {
    var environment = withEditor("echo mine >\"$1\"; exit 3");
    environment.put("KEELSON_ENDPOINTS", "unix://" + directory.resolve("no-socket"));

    Run run = Run.of(Run.call(Program.ETCDCTL, List.of("edit", "/named"), environment), "");
    new Pasted(directory, environment, "").follow(run.said(), "put");

    assertThat(value("/named")).isEqualTo("mine");
    Files.delete(keptFile(run));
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
        boolean isText = !wide && !(latin && word.equals("café"));
        new Pasted(directory, editor, "").follow(run.said(), "put");
        assertThat(stored("/typed").getValue().toByteArray())
            .isEqualTo(isText ? typed.getBytes(UTF_8) : Files.readAllBytes(saved));
        Files.delete(keptFile(run));
      }
    }
  }
}
