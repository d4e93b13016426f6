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
import dev.keelson.member.testing.ProcessCluster;
import dev.keelson.member.testing.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A member on a host that refuses threads for a while, or system calls as gVisor does. */
@Tag("full")
@Tag("safety")
class HostLimitsTest {
  private static final String LIBRARY =
      """
      #define _GNU_SOURCE
      #include <dlfcn.h>
      #include <errno.h>
      #include <fcntl.h>
      #include <stdlib.h>
      #include <unistd.h>

      int pthread_create(void *thread, void *attributes, void *start, void *argument) {
        int (*real)(void *, void *, void *, void *) = dlsym(RTLD_NEXT, "pthread_create");
        return access(getenv("NO_THREADS"), F_OK) ? real(thread, attributes, start, argument) : EAGAIN;
      }

      int sync_file_range(int file, off64_t offset, off64_t bytes, unsigned flags) {
        errno = ENOSYS;
        return -((flags & SYNC_FILE_RANGE_WAIT_BEFORE) && !(flags & SYNC_FILE_RANGE_WAIT_AFTER));
      }
      """;

  @TempDir private static Path scratch;

  @BeforeAll
  static void compile() throws IOException, InterruptedException {
    Files.writeString(scratch.resolve("host.c"), LIBRARY);
    var compiler = new ProcessBuilder("cc", "-w", "-shared", "-fPIC", "-o", "host.so", "host.c");
    assertThat(compiler.directory(scratch.toFile()).start().waitFor()).isZero();
  }

  private static Program program(Path noThreads) {
    return Programs.after(
        "export LD_PRELOAD=%s NO_THREADS=%s".formatted(scratch.resolve("host.so"), noThreads));
  }

  @Test
  void largeFlushSucceedsUnderGvisorsSyncFileRange() {
    Clusters.with(
        program(scratch.resolve("never")),
        1,
        cluster -> {
          var member = cluster.member(0);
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
        });
  }

  @Test
  void callsFailWhileNoThreadCanStartAndSucceedAfterwards() throws IOException {
    Path noThreads = scratch.resolve("no-threads");
    try (var cluster = ProcessCluster.start(program(noThreads), 1, List.of("--bcrypt-cost=4"))) {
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
