package dev.keelson.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.keelson.machine.testing.FixedRandom;
import dev.keelson.machine.testing.ManualClock;
import dev.keelson.machine.testing.ManualWorker;
import dev.keelson.machine.testing.SimulatedDisk;
import dev.keelson.server.Machine;
import dev.keelson.server.MemberTuning;
import dev.keelson.server.StartException;
import dev.keelson.server.bootstrap.StartupPlan.Bootstrap;
import dev.keelson.server.bootstrap.StartupPlan.Create;
import dev.keelson.server.bootstrap.StartupPlan.Join;
import dev.keelson.server.bootstrap.StartupPlan.Refuse;
import dev.keelson.server.bootstrap.StartupPlan.Rejoin;
import dev.keelson.server.cluster.ClusterBirth;
import dev.keelson.server.cluster.Lineage;
import dev.keelson.server.cluster.Member;
import dev.keelson.server.cluster.MemberTable;
import dev.keelson.server.config.ConfigException;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.server.datadir.PreviousIdentity;
import dev.keelson.server.support.CloseStack;
import dev.keelson.storage.mvcc.engine.MemoryEngines;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NewMemberPlannerTest {
  private static final String OTHER = "http://127.0.0.1:2381";
  private static final String OWN = "http://127.0.0.1:2382";
  private static final long OWN_ID = 77;

  private static final MemberTable BEFORE =
      ClusterBirth.tableOf(Map.of("other", List.of(OTHER)), "token");
  private static final MemberTable WITH_US =
      BEFORE.with(new Member(OWN_ID, "", List.of(OWN), List.of(), false));

  /** A peer that hears of us while we rest. */
  private static final class LatePeer implements MemberLookup {
    private int restsToCome;

    LatePeer(int restsToCome) {
      this.restsToCome = restsToCome;
    }

    @Override
    public Optional<MemberTable> ask(String peerUrl, Duration timeout) {
      return Optional.of(restsToCome > 0 ? BEFORE : WITH_US);
    }

    @Override
    public void rest(Duration time) {
      assertThat(time).isPositive();
      restsToCome--;
    }
  }

  static Create plan(ServerConfig config, MemberLookup lookup) throws StartException {
    var disk = new SimulatedDisk(1);
    var context =
        new StartupContext(
            MemberTuning.of(1L << 28),
            new ManualClock(),
            new FixedRandom(1),
            _ -> new ManualWorker(),
            disk,
            new MemoryEngines(disk),
            lookup,
            MemberEvents.NONE);
    try {
      var decision = new StartupObserver(config, context, new CloseStack()).decide();
      if (decision instanceof Refuse refusal) {
        throw refusal.exception();
      }
      return (Create) decision;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static ServerConfig joining() throws ConfigException {
    return ServerConfig.of(
        "--name=own",
        "--listen-peer-urls=" + OWN,
        "--initial-advertise-peer-urls=" + OWN,
        "--initial-cluster=other=" + OTHER + ",own=" + OWN,
        "--initial-cluster-state=existing");
  }

  @Test
  void givesPeersTimeToHearOfUs() throws ConfigException, StartException {
    var entry = plan(joining(), new LatePeer(4));

    assertThat(entry).isEqualTo(new Join(WITH_US, OWN_ID));
  }

  @Test
  void saysWhatIsWrongIfItStaysSo() throws ConfigException {
    var config = joining();

    assertThatThrownBy(() -> plan(config, new LatePeer(5)))
        .isInstanceOf(StartException.class)
        .hasMessage("member count is unequal: --initial-cluster lists 2, the cluster has 1");
  }

  /** A name service that knows the member's name after some rests. */
  private static final class LateName implements MemberLookup {
    private int restsToCome;

    LateName(int restsToCome) {
      this.restsToCome = restsToCome;
    }

    @Override
    public Optional<MemberTable> ask(String peerUrl, Duration timeout) {
      return Optional.empty();
    }

    @Override
    public Set<String> addresses(String host) {
      return switch (host) {
        case "db-0.db" -> restsToCome > 0 ? Set.of() : Set.of("10.0.0.1", "fd00:0:0:0:0:0:0:1");
        case "db-1.db" -> Set.of("10.0.0.2");
        default -> Set.of(host);
      };
    }

    @Override
    public void rest(Duration time) {
      assertThat(time).isPositive();
      restsToCome--;
    }
  }

  private static ServerConfig bornAt(String own, String advertised) throws ConfigException {
    return ServerConfig.of(
        "--name=a",
        "--initial-cluster=a=http://" + own + ":2380,b=http://db-1.db:2380",
        "--initial-advertise-peer-urls=http://" + advertised + ":2380");
  }

  /** All members make the same ids, whatever each says of itself. */
  @Test
  void aNameInTheListAndAnAddressInTheFlagAreOneMember() throws ConfigException, StartException {
    var entry = plan(bornAt("db-0.db", "10.0.0.1"), new LateName(29));
    var same = plan(bornAt("db-0.db", "db-0.db"), new LateName(0));

    assertThat(entry).isEqualTo(same);
    assertThat(entry.cluster().find(((Bootstrap) entry).id()).orElseThrow().peerUrls())
        .containsExactly("http://db-0.db:2380");
  }

  @Test
  void anotherPlaceIsRefusedAtOnceAndAnUnknownNameAfterAWhile() throws ConfigException {
    var other = bornAt("db-0.db", "10.0.0.9");
    var unknown = bornAt("db-0.db", "10.0.0.1");

    assertThatThrownBy(() -> plan(other, new LateName(0)))
        .isInstanceOf(StartException.class)
        .hasMessageContaining("is http://10.0.0.9:2380, which resolves to a different address");
    assertThatThrownBy(() -> plan(unknown, new LateName(30)))
        .isInstanceOf(StartException.class)
        .hasMessageStartingWith("failed to resolve host 'db-0.db': ");
  }

  /** A peer that knows these members. */
  private record Peer(MemberTable members) implements MemberLookup {
    @Override
    public Optional<MemberTable> ask(String peerUrl, Duration timeout) {
      return Optional.of(members);
    }

    @Override
    public void rest(Duration time) {}
  }

  private static ServerConfig asAtTheBirth(String... more) throws ConfigException {
    var flags =
        new ArrayList<>(
            List.of(
                "--name=own",
                "--listen-peer-urls=" + OWN,
                "--initial-advertise-peer-urls=" + OWN,
                "--initial-cluster=other=" + OTHER + ",own=" + OWN,
                "--initial-cluster-token=token"));
    flags.addAll(List.of(more));
    return ServerConfig.of(flags.toArray(String[]::new));
  }

  private static MemberTable afterWeRan() {
    var birth = ClusterBirth.tableOf(Map.of("other", List.of(OTHER), "own", List.of(OWN)), "token");
    long own = ClusterBirth.memberId(List.of(OWN), "token");
    return birth.with(birth.find(own).orElseThrow().published("own", List.of(OWN)));
  }

  @Test
  @Tag("MB-rejoin")
  void aMemberThatLostItsDataGetsAnotherId() throws ConfigException, StartException {
    var known = afterWeRan();
    long lost = ClusterBirth.memberId(List.of(OWN), "token");

    var entry = plan(asAtTheBirth(), new Peer(known));

    assertThat(entry).isEqualTo(new Rejoin(known, new PreviousIdentity(List.of(lost), true)));
  }

  @Test
  @Tag("MB-rejoin")
  void itIsKnownAtAnotherAddressToo() throws ConfigException, StartException {
    String moved = "http://127.0.0.1:2383";
    var config =
        asAtTheBirth(
            "--initial-cluster=other=" + OTHER + ",own=" + moved,
            "--initial-advertise-peer-urls=" + moved);

    var entry = plan(config, new Peer(afterWeRan()));

    assertThat(entry).isInstanceOf(Rejoin.class);
    assertThat(entry.cluster().clusterId()).isEqualTo(afterWeRan().clusterId());
  }

  @Test
  @Tag("MB-id")
  void withoutRejoinItIsRefused() throws ConfigException {
    var config = asAtTheBirth("--rejoin=false");

    assertThatThrownBy(() -> plan(config, new Peer(afterWeRan())))
        .isInstanceOf(StartException.class)
        .hasMessageContaining("has already been bootstrapped");
  }

  @Test
  @Tag("MB-id")
  void withoutRejoinAMemberThatRejoinedEarlierIsNotReportedAsRemoved() throws ConfigException {
    var config = asAtTheBirth("--rejoin=false");
    var first =
        afterWeRan().members().stream()
            .filter(one -> one.name().equals("own"))
            .findFirst()
            .orElseThrow();
    var successor =
        new Member(
            Lineage.next(first.id(), true, 1L << 40), "own", List.of(OWN), List.of(), false, 7);
    var rejoined = afterWeRan().with(successor).without(first.id());

    assertThatThrownBy(() -> plan(config, new Peer(rejoined)))
        .isInstanceOf(StartException.class)
        .hasMessageContaining("member own has already been bootstrapped")
        .hasMessageContaining("remove the member, add it again");
  }

  /** The flags name another's address by mistake; there, too, a member has this name. */
  @Test
  void aNameInAnotherClusterIsNotOurs() throws ConfigException, StartException {
    String mistaken = "http://127.0.0.1:2399";
    var config = asAtTheBirth("--initial-cluster=other=" + mistaken + ",own=" + OWN);

    var entry = plan(config, new Peer(afterWeRan()));

    assertThat(entry).isInstanceOf(Bootstrap.class);
  }

  @Test
  @Tag("MB-bootstrap")
  void backupsKeepItFromGivingAQuorumToAnotherEmptyMember(@TempDir Path backups)
      throws ConfigException, IOException {
    var config = asAtTheBirth("--backup-dir=" + backups, "--data-dir=" + backups.resolve("data"));
    Files.createFile(backups.resolve("keelson-20261223T233005Z-48211-3f9a12c7.db"));
    var machine = Machine.own(config);
    var context = machine.startupContext(new Peer(afterWeRan().atBirth()), MemberEvents.NONE);

    assertThatThrownBy(() -> StartupExecutor.open(config, context))
        .hasMessageContaining("holds backups");
    assertThat(backups.resolve("data/member"))
        .as("a restore needs an empty directory")
        .doesNotExist();
  }
}
