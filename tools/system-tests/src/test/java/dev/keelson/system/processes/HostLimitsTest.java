package dev.keelson.system.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.AuthUserAddRequest;
import dev.keelson.api.etcdserverpb.DefragmentRequest;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.etcdserverpb.SnapshotRequest;
import dev.keelson.api.inspect.InspectGrpc;
import dev.keelson.api.usage.UsageRequest;
import dev.keelson.conformance.store.Store;
import dev.keelson.machine.work.LowPriority;
import dev.keelson.member.testing.MemberProcess;
import dev.keelson.member.testing.ProcessCluster;
import dev.keelson.member.testing.TestProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A member on a host that refuses threads for a while, or optional system calls. */
@Tag("full")
@Tag("safety")
class HostLimitsTest {
  @TempDir private static Path shared;
  private static LimitedHost host;

  @TempDir private Path scratch;

  @BeforeAll
  static void compile() throws IOException, InterruptedException {
    host = new LimitedHost(shared);
  }

  @Test
  void largeFlushSucceedsUnderGvisorsSyncFileRange() {
    Clusters.with(host.program("LIKE_GVISOR=1"), 1, cluster -> flush(cluster.member(0)));
  }

  @Test
  void memberAndCommandWorkWithoutOptionalSystemCalls() {
    Clusters.with(
        host.program("REFUSE_OPTIONAL_CALLS=1"),
        2,
        cluster -> {
          flush(cluster.member(0));
          assertSave(cluster.member(0), "REFUSE_OPTIONAL_CALLS=1 NO_DIRECTORY_SYNC=1", 0);
        });

    var restore = new ArrayList<>(host.program("REFUSE_OPTIONAL_CALLS=1").java());
    restore.addAll(List.of("snapshot", "restore", scratch.resolve("snapshot").toString()));
    restore.add("--data-dir=" + scratch.resolve("restored"));
    try (var command = new TestProcess(restore, Map.of(), scratch.resolve("restore.log"))) {
      command.start();
      assertThat(command.awaitExit()).as(command.logTail()).isZero();
    }
    assertThat(scratch.resolve("restored")).isDirectoryRecursivelyContaining("glob:**.sst");
  }

  @Test
  void snapshotSaveReportsAnIoErrorOfTheDirectorySync() {
    Clusters.with(
        host.program(""),
        1,
        cluster -> assertSave(cluster.member(0), "FAILING_DIRECTORY_SYNC=1", 5));
  }

  private void assertSave(MemberProcess member, String variables, int exitCode) {
    var save = new ArrayList<>(host.program(variables).java());
    save.addAll(List.of("--endpoints=" + member.endpoint(), "--dial-timeout=60s"));
    save.addAll(List.of("snapshot", "save", scratch.resolve("snapshot").toString()));
    try (var command = new TestProcess(save, Map.of(), scratch.resolve("output"))) {
      command.start();
      assertThat(command.awaitExit()).as(command.logTail()).isEqualTo(exitCode);
    }
    assertThat(scratch.resolve("snapshot")).isNotEmptyFile();
  }

  private static void flush(MemberProcess member) {
    try (var store = Store.connect(member.endpoint())) {
      var value = new byte[1 << 20];
      for (int key = 0; key < 8; key++) {
        new Random(key).nextBytes(value);
        store.put(
            PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("k" + key))
                .setValue(ByteString.copyFrom(value)));
      }
      var _ = store.maintenance().defragment(DefragmentRequest.getDefaultInstance());
      assertThat(store.revision()).isEqualTo(9);
    }
  }

  /** Lowers its priority while no thread can start. */
  static final class LowerPriority {
    private LowerPriority() {}

    public static void main(String[] args) throws IOException {
      Files.createFile(Path.of(args[0]));
      LowPriority.ofThisThread();
    }
  }

  @Test
  void loweringAPriorityNeedsNoThread() {
    String noThreads = scratch.resolve("no-threads").toString();
    var command =
        List.of(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:+UseSerialGC",
            "-cp",
            System.getProperty("java.class.path"),
            LowerPriority.class.getName(),
            noThreads);
    var variables = Map.of("LD_PRELOAD", host.library().toString(), "NO_THREADS", noThreads);
    try (var process = new TestProcess(command, variables, scratch.resolve("output"))) {
      process.start();
      assertThat(process.awaitExit()).as(process.logTail()).isZero();
    }
  }

  @Test
  void callsFailWhileNoThreadCanStartAndSucceedAfterwards() throws IOException {
    Path noThreads = scratch.resolve("no-threads");
    try (var cluster =
        ProcessCluster.start(
            host.program("NO_THREADS=" + noThreads), 1, List.of("--bcrypt-cost=4"))) {
      var member = cluster.member(0);
      try (var store = Store.connect(member.endpoint())) {
        var key = ByteString.copyFromUtf8("key");
        store.put(PutRequest.newBuilder().setKey(key));
        var user = AuthUserAddRequest.newBuilder().setName("user").setPassword("secret").build();
        List<Supplier<?>> calls =
            List.of(
                () -> store.auth().userAdd(user),
                () -> store.hashKv(0),
                () -> store.maintenance().snapshot(SnapshotRequest.getDefaultInstance()).next(),
                () ->
                    InspectGrpc.newBlockingStub(store.channel())
                        .withDeadlineAfter(30, TimeUnit.SECONDS)
                        .usage(UsageRequest.getDefaultInstance()));
        Files.createFile(noThreads);

        for (var call : calls) {
          assertThatThrownBy(call::get, "call %d", calls.indexOf(call))
              .hasMessageContaining("too many requests");
        }
        assertThat(ClientMemoryTest.get(member, "/metrics")).contains("no thread can start");
        try (var other = store.anotherConnection()) {
          var all = RangeRequest.newBuilder().setKey(key).setRangeEnd(ByteString.copyFromUtf8("z"));
          assertThat(other.range(all).getCount()).isOne();
        }

        Files.delete(noThreads);
        calls.forEach(call -> assertThat(call.get()).isNotNull());
        assertThat(ClientMemoryTest.metric(member, "etcd_server_has_leader")).isOne();
      }
    }
  }
}
