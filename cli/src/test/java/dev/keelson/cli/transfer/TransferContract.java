package dev.keelson.cli.transfer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.GsonBuilder;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import dev.keelson.cli.ctl.Pasted;
import dev.keelson.cli.ctl.Run;
import dev.keelson.client.Bytes;
import dev.keelson.client.Get;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.Put;
import dev.keelson.testing.Seeds;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Export and import, which must behave alike on Keelson and on etcd. */
@Tag("full")
@Tag("safety")
@Timeout(300)
public abstract class TransferContract {
  private static final List<String> PIECES =
      List.of(
          "a",
          "/",
          " ",
          "\n",
          "\r\n",
          "\r",
          "\t",
          "\"",
          "\\",
          "\\u0041",
          "é",
          "<&>",
          "{}",
          Character.toString(0x1f600),
          Character.toString(0xfeff),
          Character.toString(0x202e),
          Character.toString(0x2028),
          Character.toString(0x7f),
          "\0");

  @TempDir protected Path directory;
  private KeelsonClient client;

  /** Starts an empty store that lasts for one test, and returns its endpoint. */
  protected abstract String start() throws IOException;

  private String endpoint = "";

  @BeforeEach
  void connect() throws IOException {
    endpoint = start();
    client =
        KeelsonClient.builder()
            .endpoints(List.of(endpoint))
            .callTimeout(Duration.ofMinutes(2))
            .build();
  }

  @AfterEach
  void disconnect() {
    client.close();
  }

  protected final KeelsonClient client() {
    return client;
  }

  protected final Map<String, String> environment() {
    return Map.of(
        "ETCDCTL_ENDPOINTS",
        endpoint,
        "ETCDCTL_COMMAND_TIMEOUT",
        "120s",
        "ETCDCTL_DIAL_TIMEOUT",
        "120s");
  }

  protected final Run run(String line) {
    return Run.of(line.replace("FILE", file().toString()), environment());
  }

  protected final Pasted shell() {
    return Pasted.typing(directory, environment());
  }

  protected final String ok(String line) {
    Run run = run(line);
    assertThat(run.exitCode()).as("%s: %s", line, run.said()).isZero();
    return run.said();
  }

  protected final Path file() {
    return directory.resolve("keys.json");
  }

  /** Standard output, without the summary that follows on standard error. */
  protected final String export(String arguments) {
    String said = ok("export " + arguments);
    return said.substring(0, said.indexOf("\n}\n") + 3);
  }

  /** In hexadecimal, without the prefix. */
  protected final Map<String, String> stored(String prefix) {
    var keys = new TreeMap<String, String>();
    for (var kv : client.kv().run(Get.prefix(prefix)).keyValues()) {
      keys.put(
          hex(kv.key().toByteString().substring(prefix.length())), hex(kv.value().toByteString()));
    }
    return keys;
  }

  private static String hex(ByteString bytes) {
    return HexFormat.of().formatHex(bytes.toByteArray());
  }

  private static ByteString anyBytes(Random random, int pieces) {
    var bytes = ByteString.EMPTY;
    for (int left = random.nextInt(pieces); left > 0; left--) {
      bytes =
          bytes.concat(
              random.nextInt(30) == 0
                  ? ByteString.copyFrom(new byte[] {(byte) random.nextInt(256)})
                  : ByteString.copyFromUtf8(PIECES.get(random.nextInt(PIECES.size()))));
    }
    return bytes;
  }

  private void putAny(String prefix, int keys, Random random) {
    for (int i = 0; i < keys; i++) {
      var key = ByteString.copyFromUtf8(prefix).concat(anyBytes(random, 4));
      var _ = client.kv().run(Put.of(Bytes.of(key), Bytes.of(anyBytes(random, 9))));
    }
  }

  /** The file as a formatter, an editor on Windows or PowerShell may save it. */
  private static byte[] resaved(String export, Random random) {
    String text = export;
    if (random.nextBoolean()) {
      var sorted = new JsonObject();
      new TreeMap<>(JsonParser.parseString(text).getAsJsonObject().asMap()).forEach(sorted::add);
      text =
          random.nextBoolean()
              ? sorted.toString()
              : new GsonBuilder().setPrettyPrinting().create().toJson(sorted);
    }
    text = random.nextBoolean() ? text.replace("\n", "\r\n") : text.strip();
    var charsets = List.of(UTF_8, UTF_8, StandardCharsets.UTF_16LE, StandardCharsets.UTF_16BE);
    return ((random.nextBoolean() ? Character.toString(0xfeff) : "") + text)
        .getBytes(charsets.get(random.nextInt(charsets.size())));
  }

  static LongStream seeds() {
    return Seeds.of(TransferContract.class, 1);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void importOfAnExportHasTheSameBytesAndCanBeUndone(long seed) throws IOException {
    var random = new Random(seed * 0x9e3779b97f4a7c15L);
    client.kv().put("/to0", "neighbour");
    for (int round = 0; round < 6; round++) {
      putAny("/from/", 12, random);
      putAny("/to/", 6, random);
      var exported = stored("/from/");
      long revision = client.kv().put("/from0", "neighbour");
      String export = export("/from/");
      putAny("/from/", 3, random);
      assertThat(export("/from/ --at=" + revision)).isEqualTo(export);
      Files.write(file(), resaved(export, random));
      var before = stored("/to/");
      boolean prune = random.nextBoolean();
      String command =
          "import FILE --dest-prefix=/to/ --batch-size="
              + (random.nextBoolean() ? 3 : 4_000)
              + (prune ? " --prune" : "");

      ok(command + " --dry-run");
      assertThat(stored("/to/")).isEqualTo(before);
      String said =
          shell()
              .succeed(
                  "keelson " + command.replace("FILE", "keys.json") + " --yes" + shell().flags());

      var expected = new TreeMap<>(prune ? Map.of() : before);
      expected.putAll(exported);
      assertThat(stored("/to/")).isEqualTo(expected);
      assertThat(client.kv().get("/to0")).isPresent();
      assertThat(ok(command + " --yes")).contains("Nothing to write");
      undo(said);
      assertThat(stored("/to/")).isEqualTo(before);
    }
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void printedCommandWritesOnlyTheReviewedPlan(long seed) throws IOException {
    var random = new Random(seed);
    for (int round = 0; round < 12; round++) {
      changeAny("/from/", 8, random);
      changeAny("/to/", 8, random);
      Files.writeString(file(), export("/from/"));
      client.kv().put("/to/pruned", "x");
      var exported = stored("/from/");
      var reviewed = stored("/to/");
      String apply = printedCommand(ok("import FILE --dest-prefix=/to/ --prune --dry-run"));
      var touched = changeAny("/to/", 3, random);
      boolean compacted = random.nextBoolean();
      if (compacted) {
        client.kv().compact(client.kv().put("other", ""));
      }
      var before = stored("/to/");

      Run run = run(apply);

      var expected = new TreeMap<>(exported);
      for (String key : touched) {
        if (before.containsKey(key)) {
          expected.put(key, before.get(key));
        } else if (reviewed.containsKey(key)) {
          expected.remove(key);
        }
      }
      boolean refused =
          compacted
              && touched.stream()
                  .anyMatch(
                      key ->
                          exported.containsKey(key)
                              && reviewed.containsKey(key)
                              && !before.containsKey(key));
      assertThat(stored("/to/")).as(run.said()).isEqualTo(refused ? before : expected);
      assertThat(run.exitCode()).isEqualTo(refused ? 1 : expected.equals(exported) ? 0 : 6);
    }
  }

  protected static String printedCommand(String said) {
    return said.replaceFirst("(?s).*To apply this plan: keelson (.*?)\n.*", "$1") + " --yes";
  }

  /** Writes or deletes distinct keys, and returns them as {@link #stored} does. */
  private Set<String> changeAny(String prefix, int tries, Random random) {
    var touched = new HashSet<String>();
    for (int i = 0; i < tries; i++) {
      String name = "k" + random.nextInt(6);
      if (!touched.add(hex(ByteString.copyFromUtf8(name)))) {
        continue;
      }
      if (random.nextInt(3) == 0) {
        client.kv().delete(prefix + name);
      } else {
        client.kv().put(prefix + name, "v" + random.nextInt(3));
      }
    }
    return touched;
  }

  private void undo(String said) {
    boolean hasUndo = said.contains("keelson undo");
    shell()
        .succeed(
            (hasUndo ? Pasted.offered(said, "undo") : Pasted.offered(said, "export")) + " --yes");
  }

  @Test
  void planForStandardInputAsksForAFile() throws IOException {
    client.kv().put("/a/1", "old");
    Files.writeString(file(), export("/a/"));
    client.kv().put("/a/1", "new");

    String apply = Pasted.offered(shell().type("import - --dry-run <keys.json"), "import");

    shell().succeed(apply.replace("FILE_WITH_THE_SAME_INPUT", "keys.json") + " --yes");
    assertThat(ok("get /a/1")).endsWith("old\n");
    assertThat(shell().type("import - --dry-run --dest-prefix=/b/ -w json <keys.json"))
        .contains("\"keelson import - ");
  }

  @Test
  void importBelowAPrefixWithAZeroByteIsUndone() throws IOException {
    client.kv().put("/z\0/1", "old");
    Files.writeString(file(), export("/z\0/"));
    client.kv().put("/z\0/1", "new");

    undo(shell().type("import keys.json --yes"));

    assertThat(client.kv().get("/z\0/1").orElseThrow().value().utf8()).isEqualTo("new");
  }

  @Test
  void leasedKeysAreSkippedUnlessAskedForAndKeepTheirLease() throws IOException {
    long lease = Long.parseLong(ok("lease grant 3600").split(" ", 3)[1], 16);
    String lock = "lock/" + Long.toHexString(lease);
    for (String key : List.of("/a/session", "/a/" + lock, "/b/plain")) {
      var _ = client.kv().run(Put.of(key, "leased").withLease(lease));
    }
    client.kv().put("/a/plain", "new");
    assertThat(ok("export /a/"))
        .contains("Exported 1 key", "Skipped 2 keys with a lease")
        .doesNotContain("session");
    Files.writeString(file(), export("/a/ --include-leased"));

    Run without = run("import FILE --dest-prefix=/b/ --yes");
    assertThat(without.said()).contains("Skip 3 keys with a lease", "Nothing to write");
    assertThat(without.exitCode()).isEqualTo(6);

    assertThat(run("import FILE --dest-prefix=/b/ --yes --include-leased").said())
        .contains("Skip 1 key of a lock");
    assertThat(client.kv().run(Get.prefix("/b/")).keyValues())
        .map(kv -> kv.key().utf8() + "=" + kv.value().utf8() + " " + kv.lease())
        .containsExactly("/b/plain=new " + lease, "/b/session=leased 0");
  }

  @Test
  void compactedOrFutureRevisionLeavesNoFileThatCanBeImported() throws IOException {
    client.kv().put("/a/1", "old");
    ok("compaction " + client.kv().put("/a/1", "new"));
    assertThat(run("export /a/ --at=99").said()).contains("revision 99 does not exist");

    Run run = run("export /a/ --at=2");

    assertThat(run.exitCode()).isOne();
    assertThat(run.said()).contains("revision 2 is compacted");
    Files.writeString(file(), run.said().substring(0, run.said().indexOf("Error")));
    assertThat(run("import FILE --prune --yes").said()).contains("ends too early");
    assertThat(client.kv().get("/a/1")).isPresent();
  }
}
