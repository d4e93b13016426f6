package dev.keelson.server.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.MaintenanceGrpc;
import dev.keelson.api.etcdserverpb.SnapshotRequest;
import dev.keelson.api.etcdserverpb.SnapshotResponse;
import dev.keelson.etcd.store.EtcdStore;
import dev.keelson.server.TestClient;
import dev.keelson.server.TestCluster;
import io.grpc.Context;
import io.grpc.Context.CancellableContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A client saves a snapshot of a member. */
@Timeout(300)
@Tag("full")
@Tag("safety")
class SnapshotScenarioTest {
  private static final int BLOB_BYTES = 28 << 10;
  private static final int DIGEST_BYTES = 32;

  /** More than the buffers on the way hold: a client that stops reading stops the member. */
  private static final int KEYS = 120;

  private static final String VALUE = "x".repeat(100_000);

  @TempDir private Path directory;

  private static Iterator<SnapshotResponse> snapshot(TestClient client) {
    return MaintenanceGrpc.newBlockingStub(client.channel())
        .withDeadlineAfter(120, TimeUnit.SECONDS)
        .snapshot(SnapshotRequest.getDefaultInstance());
  }

  private EtcdStore save(List<SnapshotResponse> messages) throws IOException {
    var file = directory.resolve("snapshot");
    try (var out = Files.newOutputStream(file)) {
      for (var message : messages) {
        message.getBlob().writeTo(out);
      }
    }
    return EtcdStore.open(file);
  }

  private static List<SnapshotResponse> all(Iterator<SnapshotResponse> stream) {
    var messages = new ArrayList<SnapshotResponse>();
    stream.forEachRemaining(messages::add);
    return messages;
  }

  private static List<String> keys(EtcdStore store) throws IOException {
    var keys = new ArrayList<String>();
    store.changes(change -> keys.add(change.keyValue().getKey().toStringUtf8()));
    return keys;
  }

  @Test
  @Tag("MT17")
  @Tag("MT18")
  void itIsTheStoreWhenItBeganHoweverSlowlyItIsRead() throws Exception {
    try (var cluster = new TestCluster(directory, 1).startAll()) {
      var client = cluster.client(0);
      for (int key = 0; key < KEYS; key++) {
        client.put("k" + key, VALUE);
      }
      long revision = client.status().getHeader().getRevision();

      var stream = snapshot(client);
      var messages = new ArrayList<>(List.of(stream.next()));
      client.put("later", VALUE);
      client.delete("k0");
      client.compact(client.put("k1", "new"));
      messages.addAll(all(stream));

      checkMessages(messages);
      try (var saved = save(messages)) {
        assertThat(saved.revision()).isEqualTo(revision);
        assertThat(saved.compactedRevision()).isZero();
        var written = IntStream.range(0, KEYS).mapToObj(key -> "k" + key).toList();
        assertThat(keys(saved)).isEqualTo(written);
      }
    }
  }

  private static void checkMessages(List<SnapshotResponse> messages)
      throws NoSuchAlgorithmException {
    var data = messages.subList(0, messages.size() - 1);
    long remaining = data.stream().mapToLong(message -> message.getBlob().size()).sum();
    var digest = MessageDigest.getInstance("SHA-256");
    for (var message : data) {
      assertThat(message.getBlob().size()).isEqualTo((int) Math.min(remaining, BLOB_BYTES));
      remaining -= message.getBlob().size();
      assertThat(message.getRemainingBytes()).isEqualTo(remaining);
      digest.update(message.getBlob().toByteArray());
    }
    assertThat(messages.getLast().getBlob()).isEqualTo(ByteString.copyFrom(digest.digest()));
    assertThat(messages.getLast().getBlob().size()).isEqualTo(DIGEST_BYTES);
    assertThat(messages.getLast().getRemainingBytes()).isZero();
    assertThat(messages)
        .allMatch(message -> message.getVersion().equals("3.7.0") && !message.hasHeader());
  }

  @Test
  @Tag("MT19")
  @Tag("MEM-bound")
  void aClientThatGoesAwayMakesRoomForAnother() throws Exception {
    try (var cluster = new TestCluster(directory, 1).startAll()) {
      var client = cluster.client(0);
      for (int key = 0; key < KEYS; key++) {
        client.put("k" + key, VALUE);
      }
      var stalled = new ArrayList<CancellableContext>();
      for (int i = 0; i < 4; i++) {
        var context = Context.current().withCancellation();
        stalled.add(context);
        assertThat(context.call(() -> snapshot(client).next()).getRemainingBytes()).isPositive();
      }
      assertThatThrownBy(() -> snapshot(client).next())
          .hasMessageContaining("etcdserver: too many requests");

      stalled.forEach(context -> context.cancel(null));

      await()
          .atMost(Duration.ofMinutes(2))
          .ignoreExceptions()
          .untilAsserted(() -> checkMessages(all(snapshot(client))));
    }
  }

  @Test
  @Tag("MT19")
  void aLearnerWithoutALeaderServesItToo() throws Exception {
    try (var cluster = new TestCluster(directory, 1, "--election-timeout=1000").startAll()) {
      cluster.client(0).put("k", "v");
      int learner = cluster.addPorts(0);
      var _ = cluster.client(0).addMember(cluster.peerUrl(learner), true);
      cluster.start(learner);
      var client = cluster.client(learner);
      await()
          .atMost(Duration.ofMinutes(2))
          .ignoreExceptions()
          .until(() -> client.range("k", true).getCount() == 1);
      cluster.stop(0);
      await().atMost(Duration.ofMinutes(2)).until(() -> client.status().getLeader() == 0);

      try (var saved = save(all(snapshot(client)))) {
        assertThat(keys(saved)).containsExactly("k");
      }
    }
  }

  @Test
  void itIsReadNoFasterThanTheFlagSays() throws Exception {
    try (var cluster =
        new TestCluster(directory, 1, "--snapshot-save-rate-bytes=1000000").startAll()) {
      for (int key = 0; key < 3; key++) {
        cluster.client(0).put("k" + key, VALUE);
      }
      long begun = System.nanoTime();

      checkMessages(all(snapshot(cluster.client(0))));

      // Twice 300,000 bytes, but for what is too little to wait for.
      assertThat(Duration.ofNanos(System.nanoTime() - begun)).isGreaterThan(Duration.ofMillis(590));
    }
  }
}
