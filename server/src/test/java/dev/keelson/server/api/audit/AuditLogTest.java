package dev.keelson.server.api.audit;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.keelson.api.etcdserverpb.LeaseRevokeRequest;
import dev.keelson.api.etcdserverpb.MemberRemoveRequest;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.etcdserverpb.RequestOp;
import dev.keelson.api.etcdserverpb.TxnRequest;
import dev.keelson.server.api.call.CallAudit;
import dev.keelson.server.config.ConfigException;
import dev.keelson.server.config.LogSetting;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.server.state.auth.Client;
import io.grpc.Status;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AuditLogTest {
  private final ConcurrentLinkedQueue<Throwable> bugs = new ConcurrentLinkedQueue<>();
  private final ConcurrentLinkedQueue<JsonObject> lines = new ConcurrentLinkedQueue<>();

  @TempDir private Path directory;

  @AfterEach
  void noThreadHasFailed() {
    assertThat(bugs).isEmpty();
  }

  private AuditLog open(Path file) throws IOException {
    var setting = new LogSetting.Audit(Optional.of(file), List.of());
    return AuditLog.open(setting, "m1", () -> 0, (_, bug) -> bugs.add(bug));
  }

  private AuditLog open(AuditOutput output) {
    return new AuditLog(output, List.of(), "m1", () -> 0, (_, bug) -> bugs.add(bug));
  }

  private void keep(byte[] line) {
    lines.add(JsonParser.parseString(new String(line, UTF_8)).getAsJsonObject());
  }

  private static void put(AuditLog audit, ByteString key, Status status) {
    var request = PutRequest.newBuilder().setKey(key).build();
    audit.ended("etcdserverpb.KV/Put", () -> Client.LOCAL, request, CallAudit.NO_MESSAGE, status);
  }

  private static void put(AuditLog audit, String key) {
    put(audit, copyFromUtf8(key), Status.OK);
  }

  private static List<String> keysIn(Path file) throws IOException {
    return AuditLines.of(file).stream()
        .map(line -> line.getAsJsonObject("request").get("key").getAsString())
        .toList();
  }

  private long reportedLost() {
    return lines.stream()
        .filter(l -> l.has("lost"))
        .mapToLong(l -> l.get("lost").getAsLong())
        .sum();
  }

  @Test
  void idsAreWrittenAsTheCommandsPrintThem() {
    try (var audit = open(this::keep)) {
      for (var request :
          List.<Message>of(
              PutRequest.newBuilder().setLease(0xabc).build(),
              LeaseRevokeRequest.newBuilder().setID(0xabc).build(),
              MemberRemoveRequest.newBuilder().setID(0xabc).build())) {
        audit.ended("any", () -> Client.LOCAL, request, CallAudit.NO_MESSAGE, Status.OK);
      }
      AuditLines.until(audit::written, written -> written == 3);
    }

    assertThat(lines)
        .map(line -> line.get("request").toString().replace('"', '\''))
        .containsExactly(
            "{'lease':'0000000000000abc'}", "{'ID':'0000000000000abc'}", "{'ID':'abc'}");
  }

  @Test
  void stalledOutputBlocksNoCallAndEveryLineIsWrittenOrReportedAsLost() {
    var resumed = new CompletableFuture<Void>();
    var audit =
        open(
            line -> {
              resumed.join();
              keep(line);
            });
    var key = copyFromUtf8("k".repeat(1_000));
    for (int i = 0; i < 2_000; i++) {
      put(audit, key, Status.PERMISSION_DENIED);
    }
    long lost = audit.lost();
    put(audit, "k".repeat(1_024));
    assertThat(audit.lost()).as("refusals do not displace a write").isPositive().isEqualTo(lost);

    resumed.complete(null);
    AuditLines.until(() -> audit.written() + reportedLost(), total -> total == 2_001);
    audit.close();
    assertThat(reportedLost()).isEqualTo(lost);
  }

  @Test
  void linesLostOnAFullDiskAreReportedOnceItHasSpace() {
    var full = new AtomicBoolean(true);
    try (var audit =
        open(
            line -> {
              if (full.get()) {
                throw new IOException("No space left on device");
              }
              keep(line);
            })) {
      put(audit, "a");
      put(audit, "b");
      AuditLines.until(audit::lost, lost -> lost == 2);
      full.set(false);
      put(audit, "c");
      AuditLines.until(audit::written, written -> written == 1);
    }
    assertThat(lines).hasSize(2);
    assertThat(reportedLost()).isEqualTo(2);
  }

  @Test
  void renamedDeletedAndTruncatedFilesAreFollowedAndStayPrivate() throws IOException {
    var file = directory.resolve("audit.log");
    var rotated = directory.resolve("audit.log.1");
    try (var audit = open(file)) {
      put(audit, "first");
      AuditLines.until(audit::written, written -> written == 1);
      Files.move(file, rotated);
      put(audit, "renamed");
      AuditLines.until(() -> keysIn(file), List.of("renamed")::equals);
      Files.write(file, new byte[0]);
      put(audit, "truncated");
      AuditLines.until(() -> keysIn(file), List.of("truncated")::equals);
      Files.delete(file);
      put(audit, "deleted");
      AuditLines.until(() -> keysIn(file), List.of("deleted")::equals);
    }
    assertThat(keysIn(rotated)).containsExactly("first");
    for (var path : List.of(file, rotated)) {
      assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(path)))
          .isEqualTo("rw-------");
    }
  }

  @Test
  void incompleteLastLineDoesNotSpoilTheNextOne() throws IOException {
    var file = Files.writeString(directory.resolve("audit.log"), "{\"time\":");
    try (var audit = open(file)) {
      put(audit, "k");
      AuditLines.until(audit::written, written -> written == 1);
    }
    assertThat(Files.readAllLines(file))
        .hasSize(2)
        .last()
        .asString()
        .startsWith("{\"time\":\"1970");
  }

  @Test
  void anyKeyStaysWithinItsLineAndField() throws IOException {
    var file = directory.resolve("audit.log");
    String hostile = "a\"}\n{\"user\":\"root\r\u001b[2J\u009b\u007f\u2028\u202e é😀\\";
    try (var audit = open(file)) {
      put(audit, hostile);
      put(audit, ByteString.copyFrom(new byte[] {-1, 0}), Status.OK);
      put(audit, "k".repeat(1 << 20));
      AuditLines.until(audit::written, written -> written == 3);
    }
    assertThat(Files.readString(file)).matches("[\n -~é😀]*");
    var requests = AuditLines.of(file).stream().map(l -> l.getAsJsonObject("request")).toList();
    assertThat(requests.get(0).get("key").getAsString()).isEqualTo(hostile);
    assertThat(requests.get(1).get("key_base64").getAsString()).isEqualTo("/wA=");
    assertThat(requests.get(2).get("key").getAsString()).hasSize(1_024);
    assertThat(requests.get(2).get("key_length").getAsInt()).isEqualTo(1 << 20);
  }

  @ParameterizedTest
  @CsvSource({
    "/s/a,'',true",
    "/s/,'',true",
    "/s,'',false",
    "/,0,true",
    "/,/s/,false",
    "/,/s/a,true",
    "/,NUL,true",
    "/s0,NUL,false",
    "/t,/u,false"
  })
  void readIsAuditedIfItsRangeOverlapsAPrefix(String key, String end, boolean audited) {
    var range =
        RangeRequest.newBuilder()
            .setKey(copyFromUtf8(key))
            .setRangeEnd(copyFromUtf8(end.replace("NUL", "\0")));
    var txn = TxnRequest.newBuilder().addFailure(RequestOp.newBuilder().setRequestRange(range));
    var nested = TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestTxn(txn));
    var reads = new AuditedReads(List.of("/s/"));

    assertThat(reads.covers(range.build())).isEqualTo(audited);
    assertThat(reads.covers(nested.build())).isEqualTo(audited);
  }

  @Test
  void unusableSettingsNameTheirCause() {
    assertThatThrownBy(() -> open(directory.resolve("missing/audit.log")))
        .hasMessageContainingAll("--audit-log", "missing/audit.log", "directory does not exist");
    assertThatThrownBy(() -> open(directory))
        .hasMessageContainingAll("--audit-log", directory + " ");
    assertThatThrownBy(() -> ServerConfig.of("--audit-log-reads=/s/"))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("requires --audit-log");
    assertThatThrownBy(() -> ServerConfig.of("--audit-log=a.log", "--log-outputs=a.log"))
        .hasMessageContaining("a file of its own");
  }
}
