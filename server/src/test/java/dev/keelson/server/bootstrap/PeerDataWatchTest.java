package dev.keelson.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.machine.testing.ManualWorker;
import dev.keelson.machine.work.Round;
import dev.keelson.server.cluster.EtcdData;
import dev.keelson.server.cluster.Member;
import dev.keelson.server.cluster.MemberTable;
import dev.keelson.server.cluster.ServerIdentity;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("MB-bootstrap")
class PeerDataWatchTest {
  private static final long CLUSTER = 7;
  private static final ServerIdentity SELF = new ServerIdentity(CLUSTER, 1, 0x11);
  private static final List<Member> INITIAL = List.of(member(1), member(2), member(3));

  private final List<String> stops = new ArrayList<>();
  private final List<String> asked = new ArrayList<>();
  private MemberTable ours =
      new MemberTable(CLUSTER, INITIAL).with(member(2).withIncarnation(0x21));
  private MemberTable theirs = new MemberTable(CLUSTER, INITIAL);

  private final PeerDataWatch watch =
      new PeerDataWatch(
          SELF,
          new PeerDataWatch.Parts(
              () -> ours,
              url -> {
                asked.add(url);
                return Optional.of(theirs);
              },
              () -> true,
              stops::add,
              (_, cause) -> {
                throw new AssertionError(cause);
              }),
          new ManualWorker());

  private static Member member(long id) {
    return new Member(id, "", List.of("http://m" + id + ":2380"), List.of(), false);
  }

  @ParameterizedTest
  @ValueSource(longs = {CLUSTER, CLUSTER + 1})
  void aPeerThatWaitsWithEtcdDataStopsAnEmptyMember(long etcdCluster) {
    theirs = new EtcdData(etcdCluster, member(3), 2, 100).tableWith(INITIAL);

    watch.run();

    assertThat(stops).singleElement().asString().contains("http://m3:2380 holds data");
  }

  @Test
  void aSurvivorOfAnotherClusterStopsAnEmptyMember() {
    theirs = new MemberTable(CLUSTER + 1, INITIAL).with(member(1).withIncarnation(0x99));

    watch.run();

    assertThat(stops).hasSize(1);
  }

  @Test
  void aLostDiskWithinTheClusterIsLeftToTheRejoin() {
    theirs = theirs.with(member(1).withIncarnation(0x99));

    watch.run();

    assertThat(stops).isEmpty();
    assertThat(watch.waitsFor()).isEmpty();
  }

  @Test
  void anotherClusterThatDoesNotListThisMemberIsIgnored() {
    theirs = new MemberTable(CLUSTER + 1, List.of(member(3).withIncarnation(1)));

    watch.run();

    assertThat(stops).isEmpty();
  }

  @Test
  void aCallerThatClaimsToBeRestoredIsCheckedAtTheRecordedUrl() {
    ours =
        ours.with(member(3).withIncarnation(ServerIdentity.restored(CLUSTER, 3, 5).incarnation()));

    watch.run();

    assertThat(asked).containsExactly("http://m3:2380");
    assertThat(stops).isEmpty();
    assertThat(watch.waitsFor()).isEmpty();
  }

  @Test
  void aPeerThatHasJoinedOnceCannotStopTheClusterByComingBackRestored() {
    ours = ours.with(member(3).withIncarnation(0x31));
    theirs = theirs.with(member(1).withIncarnation(1));

    assertThat(watch.run()).isEqualTo(Round.WHEN_WOKEN);

    assertThat(asked).isEmpty();
    assertThat(stops).isEmpty();
  }
}
