package dev.keelson.system.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.AuthEnableRequest;
import dev.keelson.api.etcdserverpb.AuthUserAddRequest;
import dev.keelson.api.etcdserverpb.AuthUserGrantRoleRequest;
import dev.keelson.api.etcdserverpb.AuthenticateRequest;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.conformance.store.Store;
import dev.keelson.member.testing.MemberProcess;
import dev.keelson.member.testing.ProcessCluster;
import dev.keelson.member.testing.Program;
import dev.keelson.testing.Release;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Every member accepts the tokens of every other member during an upgrade and a rollback. */
@Tag("full")
@Tag("safety")
class TokenUpgradeTest {
  @Test
  @Tag("AU29")
  void tokensLoseTheirIndexOnlyWhileAllMembersAcceptThat() {
    // 0.2.0 is the last release that needs the index.
    var released = ReleasedProgram.of(Release.of("0526de03"));
    Clusters.with(
        released,
        3,
        cluster -> {
          try (var store = Store.connect(cluster.member(0).endpoint())) {
            var _ =
                store
                    .auth()
                    .userAdd(
                        AuthUserAddRequest.newBuilder().setName("root").setPassword("pw").build());
            var _ =
                store
                    .auth()
                    .userGrantRole(
                        AuthUserGrantRoleRequest.newBuilder()
                            .setUser("root")
                            .setRole("root")
                            .build());
            var _ = store.auth().authEnable(AuthEnableRequest.getDefaultInstance());
          }
          cluster.members().forEach(member -> replace(member, Programs.underTest(), cluster));
          await().atMost(Clusters.PATIENCE).until(() -> login(cluster.member(0)).endsWith(".0"));
          assertTokensAreShared(cluster);
          replace(cluster.member(0), released, cluster);
        },
        "--bcrypt-cost=4");
  }

  private static void replace(MemberProcess member, Program next, ProcessCluster cluster) {
    member.stop();
    member.become(next);
    member.start();
    member.awaitServing();
    // A member learns of a rollback when it connects to that peer.
    await()
        .atMost(Clusters.PATIENCE)
        .ignoreExceptions()
        .untilAsserted(() -> assertTokensAreShared(cluster));
  }

  private static void assertTokensAreShared(ProcessCluster cluster) {
    var put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k"));
    for (var issuer : cluster.members()) {
      for (var member : cluster.members()) {
        try (var store = Store.connect(member.endpoint())) {
          var root = store.withToken(login(issuer));
          assertThat(Clusters.answered(() -> root.put(put)).hasHeader()).isTrue();
        }
      }
    }
  }

  private static String login(MemberProcess member) {
    var login = AuthenticateRequest.newBuilder().setName("root").setPassword("pw").build();
    try (var store = Store.connect(member.endpoint())) {
      return Clusters.answered(() -> store.auth().authenticate(login)).getToken();
    }
  }
}
