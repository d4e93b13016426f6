package dev.keelson.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.keelson.conformance.store.Keys;
import dev.keelson.conformance.store.Store;
import dev.keelson.member.testing.External;
import dev.keelson.member.testing.MemberProcess;
import dev.keelson.member.testing.ProcessCluster;
import dev.keelson.member.testing.Program;
import dev.keelson.server.KeelsonServer;
import dev.keelson.server.StartException;
import dev.keelson.server.config.ConfigException;
import dev.keelson.server.config.ServerConfig;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
@Tag("safety")
class EtcdClusterTakeoverTest {
  private static final Keys KEYS = new Keys(ByteString.copyFromUtf8("moved/"));
  private static final Duration HANGS = Duration.ofSeconds(60);

  @Test
  void membersOfEtcdGoOnWithTheNewestDataThatOneOfThemHas() {
    External.needsEtcd();
    try (var etcd = ProcessCluster.start(Program.Etcd.debian(), 3, List.of())) {
      etcd.member(0).kill();
      long last = write(etcd.member(1).endpoint());
      etcd.member(1).kill();
      etcd.member(2).kill();

      // The first, which has none of the writes, cannot found the cluster on its own.
      var first = start(etcd.member(0));
      var others = IntStream.of(1, 2).mapToObj(at -> start(etcd.member(at))).toList();

      try (var _ = first.join();
          var _ = others.getFirst().join();
          var _ = others.getLast().join();
          var store = Store.connect(etcd.member(0).endpoint())) {
        await().atMost(HANGS).ignoreExceptions().until(() -> votersOf(store) == 3);
        assertThat(store.revision()).isEqualTo(last);
        assertThat(store.valueOf(KEYS.at("a9"))).isEqualTo("9");
        assertThat(etcd.member(0).spec().dataDir().resolve("member.etcd/snap/db")).exists();
      }
    }
  }

  private static long write(String endpoint) {
    try (var store = Store.connect(endpoint)) {
      await().atMost(HANGS).ignoreExceptions().until(() -> store.revision() > 0);
      for (int i = 0; i < 10; i++) {
        store.put(KEYS.put("a" + i, String.valueOf(i)));
      }
      return store.revision();
    }
  }

  private static CompletableFuture<KeelsonServer> start(MemberProcess member) {
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            var flags = member.spec().arguments().toArray(String[]::new);
            return KeelsonServer.start(ServerConfig.of(flags));
          } catch (ConfigException | StartException e) {
            throw new IllegalStateException(e);
          }
        },
        task -> Thread.ofPlatform().start(task));
  }

  private static long votersOf(Store store) {
    return store.memberList().getMembersList().stream().filter(m -> !m.getIsLearner()).count();
  }
}
