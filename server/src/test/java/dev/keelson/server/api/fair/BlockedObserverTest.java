package dev.keelson.server.api.fair;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.keelson.api.net.ClientSelectors;
import dev.keelson.api.quota.QuotaGrpc;
import dev.keelson.api.quota.QuotaRule;
import dev.keelson.api.quota.QuotaSetRequest;
import dev.keelson.api.v3electionpb.ElectionGrpc;
import dev.keelson.api.v3electionpb.LeaderRequest;
import dev.keelson.server.TestCluster;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
@Timeout(180)
class BlockedObserverTest {
  @Test
  void blockedClientCannotObserveAnElection(@TempDir Path directory) throws Exception {
    try (var cluster = new TestCluster(directory, 1).startAll()) {
      cluster.client(0).put("/election/1", "leader");
      var channel = cluster.client(0).channel();
      var elections = ElectionGrpc.newBlockingStub(channel);
      var observe =
          LeaderRequest.newBuilder().setName(ByteString.copyFromUtf8("/election")).build();
      assertThat(elections.observe(observe).next().getKv().getValue().toStringUtf8())
          .isEqualTo("leader");
      var block =
          QuotaRule.newBuilder().setClient(ClientSelectors.parse("127.0.0.1")).setBlocked(true);
      var request = QuotaSetRequest.newBuilder().setRule(block).build();

      await()
          .ignoreExceptions()
          .until(() -> QuotaGrpc.newBlockingStub(channel).set(request) != null);

      assertThatThrownBy(() -> elections.observe(observe).next())
          .hasMessageContaining("blocked by the quota of client");
    }
  }
}
