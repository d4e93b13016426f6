package dev.keelson.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import dev.keelson.server.Machine;
import dev.keelson.server.StartException;
import dev.keelson.server.TestCluster;
import dev.keelson.server.admin.StoppedMember;
import dev.keelson.server.admin.Survivors;
import dev.keelson.server.config.ConfigException;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.server.replication.transport.MemberQuery;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Member 2 acknowledges a write and loses its disk, and member 1 has never met it. */
@Tag("MB-id")
@Tag("full")
@Tag("safety")
@Timeout(400)
class LateMemberScenarioTest {
  private final Logger logger = (Logger) LoggerFactory.getLogger(FirstVote.class);
  private final List<String> warnings = new CopyOnWriteArrayList<>();
  private final AppenderBase<ILoggingEvent> appender =
      new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
          warnings.add(event.getFormattedMessage());
        }
      };

  @TempDir private Path directory;

  @BeforeEach
  void captureLog() {
    appender.start();
    logger.addAppender(appender);
  }

  @AfterEach
  void releaseLog() {
    logger.detachAppender(appender);
  }

  /** No query at its start can warn the empty member, because no peer runs then. */
  @Test
  void initialMemberThatRestartsFirstErasesNoWrite() throws StartException, IOException {
    try (var cluster = new TestCluster(directory, 3)) {
      cluster.start(0);
      cluster.start(1);
      writeAndLoseDisk(cluster);

      cluster.start(2);
      cluster.start(1);

      assertWriteSurvives(cluster);
    }
  }

  @Test
  void addedMemberErasesNoWrite() throws StartException, IOException, ConfigException {
    try (var cluster = new TestCluster(directory, 2, "--strict-reconfig-check=false").startAll()) {
      soon().until(() -> cluster.client(0).put("before", "1") > 0);
      cluster.client(0).addMember(cluster.peerUrl(cluster.addPorts(0, 1)), false);
      writeAndLoseDisk(cluster);

      cluster.start(1);
      cluster.start(2);

      soon().until(() -> isWaitingFor(cluster.peerUrl(0)) || cluster.client(1).isLeader());
      assertRecoveryIsOffered(cluster);
      assertWriteSurvives(cluster);
    }
  }

  private void assertRecoveryIsOffered(TestCluster cluster)
      throws StartException, IOException, ConfigException {
    cluster.stop(1);
    cluster.stop(2);
    var tools = Machine.own(ServerConfig.of("--data-dir=" + cluster.dataDir(1))).storage();
    try (var lagging = StoppedMember.open(tools, cluster.dataDir(1), Optional.empty());
        var empty = StoppedMember.open(tools, cluster.dataDir(2), Optional.empty())) {
      var survivors = Survivors.of(List.of(lagging, empty));
      assertThat(survivors.areMajority()).isFalse();
      assertThat(survivors.mayLackWrites()).isTrue();
    }
    warnings.clear();
    cluster.start(1);
    cluster.start(2);
  }

  private void writeAndLoseDisk(TestCluster cluster) throws StartException, IOException {
    soon().until(() -> cluster.client(0).put("before", "2") > 0);
    soon().until(() -> cluster.client(1).get("before").equals("2"));
    soon().until(() -> stopsAfterMemberZeroHasLed(cluster));
    soon().until(() -> cluster.client(0).status().getLeader() == 0);

    cluster.start(2);
    soon().until(() -> cluster.client(0).put("acknowledged", "1") > 0);
    cluster.stop(0);
    cluster.stop(2);
    cluster.wipe(2);
    warnings.clear();
  }

  /** A busy machine can fail the leadership transfer, and member 2 would then wait for member 1. */
  private static boolean stopsAfterMemberZeroHasLed(TestCluster cluster) throws StartException {
    cluster.stop(1);
    if (new MemberQuery(Optional.empty())
        .ask(cluster.peerUrl(0), Optional.empty(), Duration.ofSeconds(30))
        .filter(response -> response.termLeader() == response.by())
        .isPresent()) {
      return true;
    }
    cluster.start(1);
    cluster.awaitLeader();
    return false;
  }

  private void assertWriteSurvives(TestCluster cluster) throws StartException {
    soon().until(() -> isWaitingFor(cluster.peerUrl(0)) || cluster.client(1).isLeader());
    assertThat(cluster.client(1).isLeader()).as("elected without the write").isFalse();

    cluster.start(0);
    soon().until(() -> cluster.client(1).get("acknowledged").equals("1"));
  }

  private boolean isWaitingFor(String url) {
    return warnings.stream().anyMatch(line -> line.contains(url) && line.contains("recover"));
  }

  private static ConditionFactory soon() {
    return Awaitility.await().atMost(Duration.ofMinutes(2)).ignoreExceptions();
  }
}
