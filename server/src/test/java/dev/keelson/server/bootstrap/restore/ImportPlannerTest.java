package dev.keelson.server.bootstrap.restore;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.server.bootstrap.restore.ImportPlanner.Step;
import dev.keelson.server.cluster.EtcdData;
import dev.keelson.server.cluster.Member;
import dev.keelson.server.cluster.MemberTable;
import dev.keelson.server.cluster.NotReadyReason;
import dev.keelson.server.replication.transport.MemberQuery.Answer;
import dev.keelson.testing.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("safety")
class ImportPlannerTest {
  private static final long CLUSTER = 77;
  private static final List<Member> MEMBERS = List.of(member(1), member(2), member(3));
  private static final MemberTable FOUNDED_BY_3 =
      new MemberTable(CLUSTER, List.of(learner(1), learner(2), member(3)));

  private static Member member(long id) {
    return new Member(id, "m" + id, List.of("http://host" + id + ":2380"), List.of(), false);
  }

  private static Member learner(long id) {
    return new Member(id, "", List.of("http://host" + id + ":2380"), List.of(), true);
  }

  private static EtcdData data(long id, long term, long index) {
    return new EtcdData(CLUSTER, member(id), term, index);
  }

  private static Answer waiting(EtcdData data) {
    return new Answer(
        data.self().id(), data.tableWith(MEMBERS), Optional.empty(), Optional.of(data), 0, 0);
  }

  private static Step next(EtcdData own, Answer... answers) {
    var view = new EtcdMembers.View(new MemberTable(CLUSTER, MEMBERS), Set.of(), 0);
    return new ImportPlanner(own, view).next(List.of(answers));
  }

  @Test
  void theNewestLogFounds() {
    var behind = data(1, 4, 900);
    var newest = data(2, 5, 20);
    var shorter = data(3, 5, 19);

    assertThat(next(newest, waiting(behind), waiting(shorter)))
        .isInstanceOfSatisfying(
            Step.Found.class,
            found -> assertThat(found.all()).containsExactly(behind, newest, shorter));
    assertThat(next(behind, waiting(newest), waiting(shorter)))
        .isEqualTo(
            new Step.Wait(
                NotReadyReason.parse("", "m2 to found the cluster, since it has the newest data")));
  }

  /** One that is missing may have what only it and the newest of a majority has acknowledged. */
  @Test
  void nobodyFoundsWhileOneIsMissing() {
    assertThat(next(data(1, 5, 20), waiting(data(2, 5, 19))))
        .isEqualTo(
            new Step.Wait(NotReadyReason.parse("", "the etcd data of m3 at http://host3:2380")));
  }

  /** Any two members may ask at any time, and reach any of the others. */
  @Test
  void neverDoTwoFound() {
    var random = new SplittableRandom(Seeds.one(ImportPlannerTest.class));
    for (int run = 0; run < 1_000; run++) {
      var all =
          MEMBERS.stream()
              .map(one -> data(one.id(), random.nextInt(2), random.nextInt(2)))
              .toList();
      var founders = new ArrayList<EtcdData>();
      for (var own : all) {
        var answers =
            all.stream()
                .filter(other -> !other.equals(own) && random.nextInt(4) > 0)
                .map(ImportPlannerTest::waiting)
                .toList();
        if (next(own, answers.toArray(Answer[]::new)) instanceof Step.Found) {
          founders.add(own);
        }
      }
      assertThat(founders).hasSizeLessThan(2);
    }
  }

  @Test
  void theOthersJoinWhatWasFounded() {
    assertThat(next(data(1, 5, 20), new Answer(3, FOUNDED_BY_3, Optional.empty())))
        .isEqualTo(new Step.Join(FOUNDED_BY_3));
  }

  /** With it and another empty one, its cluster would have a majority without the data. */
  @Test
  void aMemberThatWasStartedEmptyFoundsNothing() {
    var empty =
        new Answer(
            3,
            new MemberTable(CLUSTER, MEMBERS.stream().map(ImportPlannerTest::unborn).toList()),
            Optional.empty());

    assertThat(next(data(1, 5, 20), empty, waiting(data(2, 5, 19))))
        .isEqualTo(
            new Step.Wait(
                NotReadyReason.parse("", "an operator: 3 was started without its etcd data")));
  }

  private static Member unborn(Member member) {
    return new Member(member.id(), "", member.peerUrls(), List.of(), false);
  }

  @Test
  void dataThatTheClusterHasLeftBehindIsNotTakenAgain() {
    var members = Stream.of(1L, 2L, 3L).map(ImportPlannerTest::member).toList();

    assertThat(
            next(
                data(1, 5, 20), new Answer(3, new MemberTable(CLUSTER, members), Optional.empty())))
        .isEqualTo(
            new Step.Wait(
                NotReadyReason.parse(
                    "", "an operator: the cluster went on without this data; put it away")));
  }

  @Test
  void anotherClusterAtTheAddressIsNotAsked() {
    var stranger = new Answer(3, new MemberTable(5, MEMBERS), Optional.empty());

    assertThat(next(data(1, 5, 20), stranger, waiting(data(2, 5, 19))))
        .isInstanceOf(Step.Wait.class);
  }
}
