package dev.keelson.system.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.keelson.client.KeelsonClient;
import dev.keelson.member.testing.External;
import dev.keelson.member.testing.MemberProcess;
import dev.keelson.member.testing.Program;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An operator tries to move an etcd cluster to Keelson one member at a time, and gives up. */
@Tag("full")
@Tag("safety")
class RollingImageChangeTest {
  @Test
  void memberWaitsAndEtcdStillUsesItsData() {
    External.needsEtcd();
    Clusters.with(
        Program.Etcd.debian(),
        3,
        cluster -> {
          var member = cluster.member(0);
          try (var client = KeelsonClient.connect(member.endpoint())) {
            var patiently = await().atMost(Clusters.PATIENCE).ignoreExceptions();
            patiently.until(() -> client.kv().put("written", "before") > 0);
            member.stop();
            member.become(Programs.underTest());
            member.start();
            patiently.until(() -> member.logText().contains("the etcd data of"));

            // Without its peers, the member can serve only its own data.
            cluster.members().forEach(MemberProcess::kill);
            assertThat(member.spec().dataDir().resolve("member/snap/db")).exists();
            member.become(Program.Etcd.debian());
            member.respecify(member.spec().withFlags("--force-new-cluster"));
            member.start();
            member.awaitServing();

            patiently.until(() -> client.kv().get("written").isPresent());
          }
        });
  }
}
