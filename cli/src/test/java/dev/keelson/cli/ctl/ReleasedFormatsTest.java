package dev.keelson.cli.ctl;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import dev.keelson.api.backup.PartContent;
import dev.keelson.api.backup.StateChange;
import dev.keelson.server.model.StoreImage;
import dev.keelson.storage.mvcc.engine.EngineConfig;
import dev.keelson.storage.mvcc.engine.Family;
import dev.keelson.storage.mvcc.engine.RocksEngine;
import dev.keelson.testing.Release;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Opens the data directories, backups, snapshot and export that write-released-data.sh saved for a
 * release. This build must give the responses that the release gave: keys, history, hash, leases,
 * users, roles, quotas and, for a data directory, the journal.
 */
@Tag("full")
@Tag("safety")
@Timeout(300)
@ParameterizedClass(name = "{0}")
@MethodSource("releases")
class ReleasedFormatsTest {
  private final Release release;
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  @TempDir private Path folder;

  ReleasedFormatsTest(Release release) {
    this.release = release;
  }

  /** ReleasedDataTest and ReleasedBackupsTest cover the formats of the earlier releases. */
  static Stream<Release> releases() {
    return Release.all().stream().filter(Release::hasQuotasAndJournal);
  }

  @AfterEach
  void closeClient() {
    http.close();
  }

  /** Formats 5 and 6 have quotas. Formats 4 and 6 hold the first part of a large delete. */
  @ParameterizedTest(name = "state record format {0}")
  @ValueSource(ints = {3, 4, 5, 6})
  void dataDirectoryOpensCompletely(int format) throws Exception {
    String name = "state-format-" + format;
    Path data = unpack(name);
    assertThat(stateFormat(data)).isEqualTo(format);
    assertThat(Files.exists(data.resolve("member/wal/SYNCED"))).isEqualTo(isAfter020());

    try (var member = new ModelMember(data).start()) {
      assertRespondsAsRecorded(member, name);
    }
    // The second start reads what this build has written on top of the release's files.
    try (var member = new ModelMember(data).start()) {
      assertRespondsAsRecorded(member, name);
      call(member, logIn(member, "root"), "kv/put", "{\"key\":\"bmV3\"}");
    }
  }

  @ParameterizedTest(name = "state record format {0}")
  @ValueSource(ints = {3, 4, 5, 6})
  void dataDirectoryIsSalvagedCompletely(int format) throws Exception {
    Path data = unpack("state-format-" + format);
    Path file = folder.resolve("salvaged.db");
    var run = Run.of(List.of("snapshot", "salvage", "" + data, "" + file), "", Map.of());
    assertThat(run.exitCode()).as(run.said()).isZero();
    assertThat(run.said()).doesNotContain("Warning");
    try (var member = new ModelMember(data).start()) {
      var words = List.of("snapshot", "save", file + "2", "--user=root:root", "--dial-timeout=60s");
      assertThat(Run.of(words, "", Map.of("KEELSON_ENDPOINTS", member.endpoint())).exitCode())
          .isZero();
    }
    var original = StoreImage.of(Path.of(file + "2"));
    var salvaged = StoreImage.of(file);
    assertThat(salvaged.revision()).isEqualTo(original.revision());
    assertThat(salvaged.keys()).isEqualTo(original.keys());
    assertThat(salvaged.settings()).isEqualTo(original.settings());
  }

  @ParameterizedTest
  @ValueSource(strings = {"backups", "encrypted-backups", "snapshot.db"})
  void newestStateIsRestored(String name) throws Exception {
    var verified =
        Run.of(List.of("snapshot", "verify", unpack(name).toString(), identity()), "", Map.of());
    assertThat(verified.exitCode()).as(verified.said()).isZero();

    assertRestores(name, name);
  }

  @ParameterizedTest
  @ValueSource(strings = {"backups", "encrypted-backups"})
  void revisionInsideTheChangeFilesIsRestored(String name) throws Exception {
    unpack(name);
    String record = name + "-earlier";
    var first = JsonParser.parseString(recorded(record).getFirst()).getAsJsonObject();
    var revision = first.getAsJsonObject("response").getAsJsonObject("header").get("revision");

    assertRestores(name, record, "--revision=" + revision.getAsString());
  }

  /** Without these, the restores would not test backup format 4. */
  @Test
  void changeFilesOfLaterReleasesHoldDeltas() throws IOException {
    var parts = new ArrayList<PartContent>();
    try (var files = Files.walk(unpack("backups"))) {
      for (Path file : files.filter(path -> path.toString().contains("/changes-")).toList()) {
        parts.addAll(contentOfParts(file));
      }
    }

    assertThat(parts).isNotEmpty();
    assertThat(parts.stream().anyMatch(PartContent::hasStateDelta)).isEqualTo(isAfter020());
    assertThat(
            parts.stream()
                .flatMap(part -> part.getStateChanges().getChangesList().stream())
                .anyMatch(StateChange::hasAuthDelta))
        .isEqualTo(isAfter020());
  }

  /** A part has a header of six integers, of which the third and fourth are its two lengths. */
  private static List<PartContent> contentOfParts(Path file) throws IOException {
    var bytes = ByteBuffer.wrap(Files.readAllBytes(file));
    var parts = new ArrayList<PartContent>();
    for (int at = 0; at < bytes.limit(); ) {
      int start = at + 24 + bytes.getInt(at + 8);
      int length = bytes.getInt(at + 12);
      parts.add(PartContent.parseFrom(bytes.slice(start, length)));
      at = start + length;
    }
    return parts;
  }

  private boolean isAfter020() {
    return release.isAfter(Release.of("0526de03"));
  }

  @Test
  void exportIsImported() throws Exception {
    Path export = unpack("export.json");
    // Exports were released together with feature level 3.
    assertThat(Files.exists(export)).isEqualTo(release.featureLevel() >= 3);
    if (Files.exists(export)) {
      try (var member = new ModelMember(folder.resolve("imported")).start()) {
        String endpoints = "--endpoints=" + member.endpoint();
        var run =
            Run.of(
                List.of("import", "" + export, "--yes", "--include-leased", endpoints),
                "",
                Map.of());

        assertThat(run.exitCode()).as(run.said()).isZero();
        assertRespondsAsRecorded(member, "", "export.json");
      }
    }
  }

  @Test
  void encryptedBackupsNeedTheirKey() throws IOException {
    try (var member = new ModelMember(folder.resolve("restored"))) {
      var run = member.restore(unpack("encrypted-backups"));

      assertThat(run.exitCode()).isEqualTo(1);
      assertThat(run.said()).contains("--identity");
    }
  }

  /** Unpacks a file or directory, and the responses that belong to it. */
  private Path unpack(String name) throws IOException {
    Path archive = Path.of("src/test/resources/dev/keelson/cli/ctl/released-" + release + ".zip");
    Archives.unpack(archive, name, folder);
    Archives.unpack(archive, "identity.txt", folder);
    return folder.resolve(name);
  }

  private String identity() {
    return "--identity=" + folder.resolve("identity.txt");
  }

  private void assertRestores(String source, String record, String... more) throws Exception {
    var flags = new ArrayList<>(List.of(more));
    flags.add(identity());
    try (var member = new ModelMember(folder.resolve("restored"))) {
      var run = member.restore(folder.resolve(source), flags.toArray(String[]::new));
      assertThat(run.exitCode()).as(run.said()).isZero();
      assertThat(run.said()).doesNotContain("Warning");
      assertRespondsAsRecorded(member.start(), record);
    }
  }

  private static int stateFormat(Path data) {
    try (var engine =
        RocksEngine.openReadOnly(data.resolve("member/state/store-1"), EngineConfig.small())) {
      return engine.get(Family.META, "state".getBytes(US_ASCII)).orElseThrow()[0];
    }
  }

  private List<String> recorded(String name) throws IOException {
    return Files.readAllLines(folder.resolve(name + ".jsonl"));
  }

  private void assertRespondsAsRecorded(ModelMember member, String name) throws Exception {
    logIn(member, "user3");
    assertRespondsAsRecorded(member, logIn(member, "root"), name);
  }

  private void assertRespondsAsRecorded(ModelMember member, String token, String name)
      throws Exception {
    assertThat(recorded(name)).isNotEmpty();
    for (String line : recorded(name)) {
      var note = JsonParser.parseString(line).getAsJsonObject();
      String path = note.get("path").getAsString();
      String request = note.get("request").toString();
      assertHasFields(call(member, token, path, request), note.get("response"), path + request);
    }
  }

  /** A later build may add fields to an object, but no elements to an array. */
  private static void assertHasFields(JsonElement actual, JsonElement expected, String where) {
    if (expected.isJsonObject()) {
      var fields = actual.getAsJsonObject().asMap();
      for (var field : expected.getAsJsonObject().entrySet()) {
        String name = field.getKey();
        assertThat(fields).as(where).containsKey(name);
        assertHasFields(actual.getAsJsonObject().get(name), field.getValue(), where + "." + name);
      }
    } else if (expected.isJsonArray()) {
      var elements = actual.getAsJsonArray().asList();
      assertThat(elements).as(where).hasSameSizeAs(expected.getAsJsonArray());
      for (int i = 0; i < elements.size(); i++) {
        assertHasFields(elements.get(i), expected.getAsJsonArray().get(i), where + "[" + i + "]");
      }
    } else {
      assertThat(actual).as(where).isEqualTo(expected);
    }
  }

  /** Each user's password is its name. */
  private String logIn(ModelMember member, String user) throws Exception {
    String request = "{\"name\":\"%1$s\",\"password\":\"%1$s\"}".formatted(user);
    return call(member, "", "auth/authenticate", request)
        .getAsJsonObject()
        .get("token")
        .getAsString();
  }

  private JsonElement call(ModelMember member, String token, String path, String body)
      throws Exception {
    var request =
        HttpRequest.newBuilder(URI.create(member.endpoint() + "/v3/" + path))
            .timeout(Duration.ofSeconds(90))
            .POST(HttpRequest.BodyPublishers.ofString(body));
    if (!token.isEmpty()) {
      request.header("Authorization", token);
    }
    var response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    assertThat(response.statusCode()).as("%s %s: %s", path, body, response.body()).isEqualTo(200);
    return JsonParser.parseString(response.body());
  }
}
