package dev.keelson.cli.undo;

import static org.awaitility.Awaitility.await;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.CompactionRequest;
import dev.keelson.api.etcdserverpb.DeleteRangeRequest;
import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.LeaseGrantRequest;
import dev.keelson.api.etcdserverpb.LeaseGrpc;
import dev.keelson.api.etcdserverpb.LeaseRevokeRequest;
import dev.keelson.api.etcdserverpb.MaintenanceGrpc;
import dev.keelson.api.etcdserverpb.MoveLeaderRequest;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.etcdserverpb.RangeResponse;
import dev.keelson.api.etcdserverpb.RequestOp;
import dev.keelson.api.etcdserverpb.StatusRequest;
import dev.keelson.api.etcdserverpb.TxnRequest;
import dev.keelson.api.status.StatusCode;
import dev.keelson.cli.ctl.CtlCommand;
import dev.keelson.cli.ctl.ExtraCommands;
import dev.keelson.cli.ctl.Invocation;
import dev.keelson.cli.ctl.KeySpan;
import dev.keelson.cli.ctl.Pasted;
import dev.keelson.cli.ctl.Program;
import dev.keelson.cli.ctl.Run;
import dev.keelson.client.IndefiniteException;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.RawCalls;
import dev.keelson.embedded.EmbeddedCluster;
import dev.keelson.embedded.EmbeddedClusterBuilder;
import dev.keelson.machine.disk.PosixDisk;
import dev.keelson.server.backup.BackupDirectory;
import dev.keelson.server.backup.SavedRevisions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/** A cluster in this JVM, on which tests write keys and run {@code undo}. */
final class TestStore implements AutoCloseable {
  static final Duration LONG = Duration.ofMinutes(2);

  final EmbeddedCluster cluster;
  private final Path temporary;
  private final List<KeelsonClient> clients;
  private long compacted;

  TestStore(EmbeddedClusterBuilder builder, Path temporary) {
    this.cluster = builder.flag("election-timeout", "30000").start();
    this.temporary = temporary;
    this.clients =
        cluster.endpoints().stream()
            .map(endpoint -> KeelsonClient.builder().endpoints(List.of(endpoint)))
            .map(client -> client.callTimeout(LONG).build())
            .toList();
  }

  /** The leader's responses stay certain just after a leader change. */
  private RawCalls calls() {
    return clients.get(cluster.awaitLeader()).raw();
  }

  static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  static RequestOp putOf(String key, String value, long lease) {
    var put = PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(value)).setLease(lease);
    return RequestOp.newBuilder().setRequestPut(put).build();
  }

  static RequestOp deleteOf(KeySpan span) {
    var delete = DeleteRangeRequest.newBuilder().setKey(span.key()).setRangeEnd(span.end());
    return RequestOp.newBuilder().setRequestDeleteRange(delete).build();
  }

  /** Returns the revision. */
  long write(List<RequestOp> operations) {
    return write(TxnRequest.newBuilder().addAllSuccess(operations).build());
  }

  long write(TxnRequest request) {
    return calls().change(KVGrpc.getTxnMethod(), request).join().getHeader().getRevision();
  }

  long put(String key, String value) {
    return write(List.of(putOf(key, value, 0)));
  }

  long delete(String prefix) {
    return write(List.of(deleteOf(KeySpan.prefixOrAll(bytes(prefix)))));
  }

  long grant() {
    var request = LeaseGrantRequest.newBuilder().setTTL(86_400).build();
    return calls().change(LeaseGrpc.getLeaseGrantMethod(), request).join().getID();
  }

  void revoke(long lease) {
    var request = LeaseRevokeRequest.newBuilder().setID(lease).build();
    var _ = calls().change(LeaseGrpc.getLeaseRevokeMethod(), request).join();
  }

  RangeResponse range(String prefix) {
    KeySpan span = KeySpan.prefixOrAll(bytes(prefix));
    var request = RangeRequest.newBuilder().setKey(span.key()).setRangeEnd(span.end()).build();
    return calls().read(KVGrpc.getRangeMethod(), request).join();
  }

  Map<String, String> values(String prefix) {
    var values = new TreeMap<String, String>();
    range(prefix)
        .getKvsList()
        .forEach(kv -> values.put(kv.getKey().toStringUtf8(), kv.getValue().toStringUtf8()));
    return values;
  }

  void compact(long revision) {
    if (revision > compacted) {
      var request = CompactionRequest.newBuilder().setRevision(revision).build();
      var _ = calls().change(KVGrpc.getCompactMethod(), request).join();
      compacted = revision;
    }
  }

  /** Revisions that are compacted before the first full backup cannot be undone. */
  void awaitBackup(Path backups) {
    await()
        .atMost(LONG)
        .pollInterval(Duration.ofMillis(10))
        .until(
            () ->
                !SavedRevisions.candidates(new BackupDirectory(new PosixDisk(), backups))
                    .isEmpty());
  }

  void moveLeader() {
    int next = (cluster.awaitLeader() + 1) % cluster.size();
    var status =
        clients
            .get(next)
            .raw()
            .read(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance());
    var request = MoveLeaderRequest.newBuilder();
    request.setTargetID(status.join().getHeader().getMemberId());
    var _ = calls().change(MaintenanceGrpc.getMoveLeaderMethod(), request.build()).join();
  }

  UndoCommand.Tuning tuning(long memoryBytes, UnaryOperator<PlanWriter.Sender> writes) {
    return new UndoCommand.Tuning(
        new SortedSpool.Space(temporary, memoryBytes), LONG, LONG, writes);
  }

  Map<String, String> environment() {
    return Map.of(
        "ETCDCTL_ENDPOINTS", String.join(",", cluster.endpoints()),
        "ETCDCTL_COMMAND_TIMEOUT", "120s",
        "ETCDCTL_DIAL_TIMEOUT", "120s");
  }

  /** Runs a command whose words are separated by single spaces. */
  Run run(String line) {
    return Run.of(line, environment());
  }

  Pasted shell() {
    return Pasted.typing(temporary, environment());
  }

  /** Runs {@code undo}, also as another run has printed it. */
  Run undo(String line, UndoCommand.Tuning tuning) {
    var only =
        new ExtraCommands() {
          @Override
          public List<String> names() {
            return List.of("undo");
          }

          @Override
          public CtlCommand create(String name) {
            return new UndoCommand(tuning);
          }
        };
    var words = List.of(line.replaceFirst("^keelson ", "").replace("'", "").split(" "));
    return Run.of(new Invocation(Program.KEELSON, words, environment(), only), "");
  }

  /** What the client throws for a write without a response. */
  static IndefiniteException timeout() {
    try {
      var constructor =
          IndefiniteException.class.getDeclaredConstructor(StatusCode.class, String.class);
      constructor.setAccessible(true);
      return constructor.newInstance(StatusCode.DEADLINE_EXCEEDED, "lost by the test");
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("the client has changed", e);
    }
  }

  static JsonObject json(Run run) {
    return run.said()
        .lines()
        .filter(line -> line.startsWith("{"))
        .map(line -> JsonParser.parseString(line).getAsJsonObject())
        .findFirst()
        .orElseThrow(() -> new AssertionError("no JSON in: " + run.said()));
  }

  @Override
  public void close() {
    clients.forEach(KeelsonClient::close);
    cluster.close();
  }
}
