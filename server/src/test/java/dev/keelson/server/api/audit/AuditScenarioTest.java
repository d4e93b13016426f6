package dev.keelson.server.api.audit;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.keelson.api.etcdserverpb.AuthenticateRequest;
import dev.keelson.api.etcdserverpb.Compare;
import dev.keelson.api.etcdserverpb.DeleteRangeRequest;
import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.MaintenanceGrpc;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.etcdserverpb.RequestOp;
import dev.keelson.api.etcdserverpb.SnapshotRequest;
import dev.keelson.api.etcdserverpb.TxnRequest;
import dev.keelson.server.Scrape;
import dev.keelson.server.SignedIn;
import dev.keelson.server.StartException;
import dev.keelson.server.TestCluster;
import dev.keelson.server.WatchClient;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The audit log of a running member. */
@Tag("full")
class AuditScenarioTest {
  @TempDir private Path directory;

  private Path file() {
    return directory.resolve("audit.log");
  }

  private void expect(String... parts) {
    AuditLines.awaitLast(file(), line -> Arrays.stream(parts).allMatch(line::contains));
  }

  @Test
  void callsOfEveryMethodAndTransportAreLoggedWithTheirClient() throws Exception {
    try (var cluster =
            new TestCluster(
                    directory,
                    1,
                    "--audit-log=" + file(),
                    "--audit-log-reads=/s/",
                    "--bcrypt-cost=4")
                .startAll();
        var http = HttpClient.newHttpClient()) {
      var channel = cluster.client(0).channel();
      cluster.client(0).put("k", "top-secret");
      expect(
          "{'member':'m0','event':'write','method':'etcdserverpb.KV/Put','user':'',"
              + "'address':'127.0.0.1','code':'OK','request':{'key':'k'},"
              + "'response':{'revision':2}}");
      post(http, cluster, "kv/deleterange", "{\"key\":\"aw==\"}");
      expect("KV/DeleteRange", "'address':'127.0.0.1'", "'response':{'deleted':1,'revision':3}");
      for (var method : AuditCoverageTest.METHODS) {
        String named = "'method':'" + method.name() + "'";
        sendMalformed(channel, method.descriptor());
        expect(named, "'code':'INTERNAL'");
        for (String path : method.paths()) {
          Files.write(file(), new byte[0]);
          post(http, cluster, path, "{\"key\": top-secret}");
          expect(named, "'code':'INVALID_ARGUMENT'}");
        }
      }
      readsAndStreams(cluster);
      withAuthentication(channel);
      assertThat(Files.readString(file())).doesNotContain("top-secret");
      var scrape = Scrape.of(cluster.clientPort(0));
      assertThat(scrape.value("keelson_audit_lines_total")).isGreaterThan(100);
      assertThat(scrape.value("keelson_audit_lost_lines_total")).isZero();
    }
  }

  private void readsAndStreams(TestCluster cluster) throws IOException {
    var client = cluster.client(0);
    var _ = client.get("/t/k");
    var _ = client.get("/s/k");
    expect("'event':'read'", "KV/Range'", "'key':'/s/k'");
    assertThat(Files.readString(file())).doesNotContain("/t/k");
    WatchClient.open(client.channel(), "/s/", 0);
    expect("'event':'read'", "Watch/Watch", "'code':'OK'", "'key':'/s/'");
    var range = RangeRequest.newBuilder().setKey(copyFromUtf8("/s/k")).build();
    client.kv().rangeStream(range).forEachRemaining(_ -> {});
    expect("KV/RangeStream", "'code':'OK'", "'key':'/s/k'");
    MaintenanceGrpc.newBlockingStub(client.channel())
        .snapshot(SnapshotRequest.getDefaultInstance())
        .forEachRemaining(_ -> {});
    expect("'event':'admin'", "Maintenance/Snapshot", "'code':'OK'");
    var secret = copyFromUtf8("top-secret");
    var txn =
        TxnRequest.newBuilder()
            .addCompare(
                Compare.newBuilder()
                    .setKey(copyFromUtf8("c"))
                    .setTarget(Compare.CompareTarget.VALUE)
                    .setValue(secret))
            .addSuccess(
                RequestOp.newBuilder()
                    .setRequestDeleteRange(
                        DeleteRangeRequest.newBuilder().setKey(copyFromUtf8("d"))))
            .addFailure(
                RequestOp.newBuilder()
                    .setRequestPut(
                        PutRequest.newBuilder().setKey(copyFromUtf8("p")).setValue(secret)));
    var _ = client.kv().txn(txn.build());
    expect("'ops':[{'op':'put','key':'p'},{'op':'compare','key':'c'}]", "'succeeded':false");
  }

  private void withAuthentication(Channel channel) {
    var root = SignedIn.switchOn(channel);
    expect("'event':'login'", "'user':'root'", "'code':'OK'");
    root.addUser("eve");
    expect("'event':'admin'", "Auth/UserAdd", "'user':'root'", "'request':{'name':'eve'}");
    var wrong = AuthenticateRequest.newBuilder().setName("eve").setPassword("top-secret").build();
    assertThatThrownBy(() -> new SignedIn(channel).auth().authenticate(wrong))
        .hasMessageContaining("authentication failed");
    expect("'event':'login'", "'user':''", "'code':'INVALID_ARGUMENT'", "'request':{'name':'eve'}");
    var eve = SignedIn.as(channel, "eve").channel();
    var range = RangeRequest.newBuilder().setKey(copyFromUtf8("k")).build();
    assertThatThrownBy(() -> KVGrpc.newBlockingStub(eve).range(range))
        .hasMessageContaining("denied");
    expect("KV/Range'", "'user':'eve'", "'code':'PERMISSION_DENIED'");
    WatchClient.open(eve, "k", 0);
    expect("Watch/Watch", "'user':'eve'", "'code':'PERMISSION_DENIED'");
  }

  @Test
  void unwritablePathFailsTheStartBeforeAnyDataIsCreated() {
    try (var cluster = new TestCluster(directory, 1, "--audit-log=" + directory.resolve("no/a"))) {
      assertThatThrownBy(cluster::startAll)
          .isInstanceOf(StartException.class)
          .hasMessageContaining("failed to open --audit-log");
      assertThat(cluster.dataDir(0)).doesNotExist();
    }
  }

  private static void post(HttpClient http, TestCluster cluster, String path, String body)
      throws IOException, InterruptedException {
    var uri = URI.create("http://127.0.0.1:" + cluster.clientPort(0) + "/v3/" + path);
    http.send(
        HttpRequest.newBuilder(uri)
            .version(HttpClient.Version.HTTP_1_1)
            .header("Content-Type", "application/json")
            .POST(HttpRequest.BodyPublishers.ofString(body))
            .build(),
        HttpResponse.BodyHandlers.discarding());
  }

  private static void sendMalformed(Channel channel, MethodDescriptor<?, ?> method) {
    var raw = new Raw();
    var call = channel.newCall(method.toBuilder(raw, raw).build(), CallOptions.DEFAULT);
    call.start(new ClientCall.Listener<>() {}, new Metadata());
    call.sendMessage(new byte[] {-1});
    call.halfClose();
  }

  private static final class Raw implements MethodDescriptor.Marshaller<byte[]> {
    @Override
    public InputStream stream(byte[] value) {
      return new ByteArrayInputStream(value);
    }

    @Override
    public byte[] parse(InputStream stream) {
      return new byte[0];
    }
  }
}
