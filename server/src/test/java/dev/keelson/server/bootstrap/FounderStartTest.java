package dev.keelson.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.keelson.server.StartException;
import dev.keelson.server.bootstrap.StartupPlan.Bootstrap;
import dev.keelson.server.bootstrap.StartupPlan.Create;
import dev.keelson.server.bootstrap.StartupPlan.Rejoin;
import dev.keelson.server.cluster.ClusterBirth;
import dev.keelson.server.cluster.Member;
import dev.keelson.server.cluster.MemberTable;
import dev.keelson.server.config.ConfigException;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.server.replication.transport.TransportConfig.Timing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An empty member whose flags name no peer. No socket is opened. */
@Tag("MB-bootstrap")
@Tag("safety")
class FounderStartTest {
  private static final String OWN = "http://a:2380";
  private static final String PEER = "http://b:2380";

  private final List<Duration> waits = new ArrayList<>();
  private List<String> caller = List.of();
  private Optional<MemberTable> response = Optional.empty();

  @ParameterizedTest
  @CsvSource({
    "http://10.0.0.1:2380, http://10.0.0.1:2380, true",
    "http://a:2380, http://0.0.0.0:2380, true",
    "http://127.example.com:2380, http://0.0.0.0:2380, true",
    "http://[fd00::1]:2380, http://[::]:2380, true",
    "'http://localhost:2380,http://a:2380', http://0.0.0.0:2380, true",
    "http://localhost:2380, http://0.0.0.0:2380, false",
    "http://127.0.0.2:2380, http://0.0.0.0:2380, false",
    "http://[::1]:2380, http://[::]:2380, false",
    "http://0.0.0.0:2380, http://0.0.0.0:2380, false",
    "unix://a:2380, unix://a:2380, false",
    "http://a:2380, http://127.0.0.1:2380, false"
  })
  void listensOnlyIfOtherHostsCanReachIt(String advertised, String listened, boolean listens)
      throws ConfigException, StartException {
    var plan =
        plan("--initial-advertise-peer-urls=" + advertised, "--listen-peer-urls=" + listened);

    assertThat(plan).isInstanceOf(Bootstrap.class);
    assertThat(waits).isEqualTo(listens ? List.of(NewMemberPlanner.LISTEN) : List.of());
  }

  /** A peer tries the addresses of a name in turn. */
  @Test
  void waitIsShortButCoversThreeAttemptsOfAPeer() {
    assertThat(NewMemberPlanner.LISTEN)
        .isLessThan(Duration.ofSeconds(2))
        .isGreaterThan(Timing.defaults().longestRetry().multipliedBy(3));
  }

  @Test
  void rejoinsTheClusterOfItsCaller() throws ConfigException, StartException {
    isCalledBy(grown("token", "a"));

    assertThat(plan()).isInstanceOf(Rejoin.class);
  }

  @Test
  void isRefusedIfItMayNotRejoin() {
    isCalledBy(grown("token", "a"));

    assertThatThrownBy(() -> plan("--rejoin=false")).hasMessageContaining("already been bootstrap");
  }

  @Test
  void isRefusedIfItsClusterWasRestoredWithAnotherId() {
    isCalledBy(grown("restored", "a"));

    assertThatThrownBy(this::plan).hasMessageContaining(PEER + " expects it in an existing");
  }

  @Test
  void isRefusedIfTheCallerDoesNotRespond() {
    caller = List.of(PEER);

    assertThatThrownBy(this::plan).hasMessageContaining("does not respond to queries");
  }

  @Test
  void bootstrapsAtAnAddressThatAnotherMemberHad() throws ConfigException, StartException {
    isCalledBy(grown("token", "other"));

    assertThat(plan("--initial-cluster-token=new")).isInstanceOf(Bootstrap.class);
  }

  @ParameterizedTest
  @CsvSource({"token", "another"})
  void bootstrapsIfAMemberOfItsNameHasAnotherAddress(String token)
      throws ConfigException, StartException {
    var elsewhere = List.of("http://c:2380");
    var first = ClusterBirth.tableOf(Map.of("a", elsewhere), token);
    isCalledBy(
        first
            .with(first.members().getFirst().published("a", elsewhere))
            .with(new Member(2, "b", List.of(PEER), List.of(PEER), false, 2))
            .with(new Member(3, "stopped", List.of(OWN), List.of(OWN), false, 3)));

    assertThat(plan()).isInstanceOf(Bootstrap.class);
  }

  private void isCalledBy(MemberTable cluster) {
    caller = List.of(PEER);
    response = Optional.of(cluster);
  }

  private static MemberTable grown(String token, String founder) {
    var first = ClusterBirth.tableOf(Map.of(founder, List.of(OWN)), token);
    return first
        .with(first.members().getFirst().published(founder, List.of(OWN)))
        .with(new Member(2, "b", List.of(PEER), List.of(PEER), false, 2));
  }

  private Create plan(String... more) throws ConfigException, StartException {
    var flags =
        new ArrayList<>(
            List.of(
                "--name=a",
                "--initial-cluster-token=token",
                "--initial-advertise-peer-urls=" + OWN,
                "--listen-peer-urls=http://0.0.0.0:2380"));
    flags.addAll(List.of(more));
    return NewMemberPlannerTest.plan(ServerConfig.of(flags.toArray(String[]::new)), new Lookup());
  }

  private final class Lookup implements MemberLookup {
    @Override
    public Optional<MemberTable> ask(String peerUrl, Duration timeout) {
      return response;
    }

    @Override
    public List<String> awaitCaller(ServerConfig config, long clusterId, Duration timeout) {
      waits.add(timeout);
      return caller;
    }
  }
}
