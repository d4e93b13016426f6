package dev.keelson.system.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.AuthUserAddRequest;
import dev.keelson.api.etcdserverpb.DefragmentRequest;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.SnapshotRequest;
import dev.keelson.api.inspect.InspectGrpc;
import dev.keelson.api.usage.ClientsRequest;
import dev.keelson.api.usage.UsageRequest;
import dev.keelson.conformance.store.Store;
import dev.keelson.member.testing.MemberProcess;
import dev.keelson.member.testing.ProcessCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Refuses each thread of a member's life in turn, including those of the JVM and of libraries. At
 * most one call fails, or the member exits.
 */
@Tag("extended")
class ThreadRefusalTest {
  private static final int MAX_THREADS = 256;

  @TempDir private Path scratch;

  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void noRefusedThreadLeavesAMemberHanging() throws IOException, InterruptedException {
    var host = new LimitedHost(scratch);
    Path refusal = scratch.resolve("refusal");
    int thread = 0;
    do {
      assertThat(++thread).isLessThan(MAX_THREADS);
      var program = host.program("REFUSED_THREAD=%d REFUSAL=%s".formatted(thread, refusal));
      try (var collector =
              ServerSocketChannel.open()
                  .bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
          var cluster = ProcessCluster.prepare(program, 1, flags(thread, collector))) {
        collector.configureBlocking(false);
        var member = cluster.member(0);
        var failure = catchThrowable(() -> live(member, collector));
        System.out.printf("thread %d: exit code %s%n", thread, member.exitCode());
        assertThat(failure).as("thread %d: %s", thread, member.logTail()).isNull();
      }
    } while (Files.deleteIfExists(refusal));
    assertThat(thread).isGreaterThan(20);
  }

  private List<String> flags(int run, ServerSocketChannel collector) {
    return List.of(
        "--bcrypt-cost=4",
        "--audit-log=" + scratch.resolve("audit"),
        "--backup-dir=" + scratch.resolve("backups" + run),
        "--enable-distributed-tracing",
        "--distributed-tracing-sampling-rate=1000000",
        "--distributed-tracing-address=127.0.0.1:" + collector.socket().getLocalPort());
  }

  private static void live(MemberProcess member, ServerSocketChannel collector) {
    member.start();
    await()
        .atMost(Clusters.PATIENCE)
        .until(() -> !member.isAlive() || member.logText().contains("ready to serve"));
    try (var store = Store.connect(member.endpoint())) {
      for (var call : calls(member, store, collector)) {
        if (!member.isAlive()) {
          return;
        }
        Throwable first = catchThrowable(call);
        assertThat(String.valueOf(first)).doesNotContain("DEADLINE_EXCEEDED", "ConditionTimeout");
        if (first != null && catchThrowable(call) != null) {
          int _ = member.awaitExit();
        }
      }
    }
    // The JVM drops a signal whose handler's thread cannot start.
    await()
        .atMost(Clusters.PATIENCE)
        .until(
            () -> {
              member.terminate();
              return !member.isAlive();
            });
  }

  private static List<ThrowingCallable> calls(
      MemberProcess member, Store store, ServerSocketChannel collector) {
    var user = AuthUserAddRequest.newBuilder().setName("user").setPassword("secret").build();
    var inspect =
        InspectGrpc.newBlockingStub(store.channel()).withDeadlineAfter(3, TimeUnit.MINUTES);
    return List.of(
        () -> store.put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("key"))),
        () -> store.auth().userAdd(user),
        () -> store.hashKv(0),
        () -> store.maintenance().defragment(DefragmentRequest.getDefaultInstance()),
        () -> store.maintenance().snapshot(SnapshotRequest.getDefaultInstance()).next(),
        () -> inspect.usage(UsageRequest.getDefaultInstance()),
        () -> inspect.clients(ClientsRequest.getDefaultInstance()),
        () -> assertThat(ClientMemoryTest.get(member, "/metrics")).contains("has_leader"),
        () -> await().atMost(Clusters.PATIENCE).until(() -> sendsSpans(store, collector)));
  }

  private static boolean sendsSpans(Store store, ServerSocketChannel collector) throws IOException {
    var _ = store.revision();
    try (var connection = collector.accept()) {
      return connection != null;
    }
  }
}
