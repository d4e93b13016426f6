package dev.keelson.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.member.testing.Members;
import dev.keelson.member.testing.ProcessCluster;
import dev.keelson.member.testing.TestProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("MB-stale")
@Timeout(600)
@Tag("full")
@Tag("safety")
class RejoinProcessTest {
  @Test
  void memberThatStartsEmptyBeforeTheOthersRejoinsWithoutASupervisor() throws IOException {
    try (var cluster = ProcessCluster.start(Members.ofThisBuild(), 3, List.of())) {
      var wiped = cluster.member(2);
      cluster.members().forEach(TestProcess::stop);
      Files.move(wiped.spec().dataDir(), cluster.scratch().resolve("volume"));

      wiped.start();
      wiped.awaitLine("no leader member=");
      cluster.member(0).start();
      cluster.member(1).start();

      wiped.awaitLine("restarting the member to check and repair its data");
      wiped.awaitLine("this member has rejoined as a voter");
      assertThat(wiped.isAlive()).isTrue();
      assertThat(cluster.member(0).logText() + cluster.member(1).logText())
          .contains("replaced a member automatically name=" + wiped.spec().name());
    }
  }
}
