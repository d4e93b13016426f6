package dev.keelson.server.cluster.version;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import dev.keelson.api.command.VersionChange;
import dev.keelson.testing.Seeds;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Random upgrades and downgrades of members, of which some are away for a while, and whose
 * proposals come late.
 */
@Tag("UP-mixed")
@Tag("safety")
class ClusterVersionTest {
  private static final int MEMBERS = 3;
  private static final int STEPS = 100_000;
  private static final int MOST_UNDER_WAY = 10;
  private static final long SEED = Seeds.one(ClusterVersionTest.class);

  /** How a member decides what is to change. */
  private interface Rule {
    Optional<VersionChange> next(ClusterVersion now, Collection<Integer> others);
  }

  private static final class Member {
    int speaks = ClusterVersion.OLDEST;
    boolean up = true;
    int applied;
    ClusterVersion version = ClusterVersion.UNDECIDED;

    boolean isOld() {
      return speaks == ClusterVersion.OLDEST;
    }

    /** Whether it lets a member of this version take part; an older one asks nobody. */
    boolean admits(int spoken) {
      return isOld() || version.admits(spoken);
    }
  }

  /**
   * Members that read one log, each as far as it was up, and the older ones without the changes.
   */
  private static final class Cluster {
    final Random random = new Random(SEED);
    final List<VersionChange> log = new ArrayList<>();
    final List<VersionChange> underWay = new ArrayList<>();
    final List<Member> members = Stream.generate(Member::new).limit(MEMBERS).toList();

    void step(Rule rule) {
      var member = members.get(random.nextInt(MEMBERS));
      switch (random.nextInt(8)) {
        case 0, 1 -> member.up = random.nextInt(4) > 0;
        case 2, 3 -> exchange(member, ClusterVersion.OLDEST + random.nextInt(2));
        case 4 -> operate(member);
        case 5 -> arrive();
        default -> decide(member, rule);
      }
      read();
    }

    void arriveAll() {
      log.addAll(underWay);
      underWay.clear();
      read();
    }

    /** One of the proposals reaches the log, whenever it was made. */
    private void arrive() {
      if (!underWay.isEmpty()) {
        log.add(underWay.remove(random.nextInt(underWay.size())));
      }
    }

    void decide(Member member, Rule rule) {
      if (member.up && !member.isOld() && underWay.size() < MOST_UNDER_WAY) {
        var others = members.stream().filter(other -> other != member).toList();
        rule.next(member.version, others.stream().map(other -> heard(member, other)).toList())
            .ifPresent(underWay::add);
      }
    }

    private static int heard(Member by, Member other) {
      boolean connected = other.up && by.admits(other.speaks) && other.admits(by.speaks);
      return connected ? other.speaks : ClusterVersion.AWAY;
    }

    /** An operator who keeps to the guide asks all members before one of them becomes older. */
    void exchange(Member member, int next) {
      boolean goesBack = next < member.speaks;
      if (!member.up
          && members.stream().allMatch(other -> other.admits(next))
          && (!goesBack || mayGoBack())) {
        member.speaks = next;
      }
    }

    /** Once all are upgraded the cluster may speak the newest version at any moment. */
    private boolean mayGoBack() {
      return members.stream().anyMatch(Member::isOld)
          || members.stream().allMatch(member -> member.version.isDowngrading());
    }

    private void operate(Member member) {
      var downgrade = VersionChange.newBuilder().setDowngradeTo(ClusterVersion.OLDEST);
      if (member.up && !member.isOld()) {
        log.add(
            random.nextInt(4) > 0
                ? downgrade.build()
                : VersionChange.newBuilder().setEndDowngrade(true).build());
      }
    }

    void read() {
      for (Member member : members) {
        while (member.up && member.applied < log.size()) {
          var change = log.get(member.applied++);
          member.version =
              member.isOld() ? member.version : member.version.after(change, member.applied);
        }
      }
      int lowest = members.stream().mapToInt(member -> member.speaks).min().orElseThrow();
      for (Member member : members) {
        if (!member.isOld()) {
          assertThat(member.version.minor())
              .as("what one writes and another does not know, seed %d", SEED)
              .isLessThanOrEqualTo(lowest);
        }
      }
    }
  }

  private static Cluster run(Rule rule) {
    var cluster = new Cluster();
    for (int step = 0; step < STEPS; step++) {
      cluster.step(rule);
    }
    return cluster;
  }

  @Test
  void allAgreeAgainOnceAllAreUpgraded() {
    var cluster = run(ClusterVersion::next);

    for (Member member : cluster.members) {
      member.up = false;
      cluster.exchange(member, ClusterVersion.NEWEST);
      member.up = true;
    }
    cluster.arriveAll();
    cluster.log.add(VersionChange.newBuilder().setEndDowngrade(true).build());
    cluster.read();
    cluster.members.forEach(member -> cluster.decide(member, ClusterVersion::next));
    cluster.arriveAll();

    assertThat(cluster.members)
        .extracting(member -> member.version.minor(), member -> member.version.isDowngrading())
        .containsOnly(tuple(ClusterVersion.NEWEST, false));
  }

  @Test
  void nothingIsWrittenThatOneMemberDoesNotKnow() {
    run(ClusterVersion::next);
  }

  /** Mutant 65: who is away is not asked. */
  @Test
  void aClusterThatDoesNotWaitForAllIsFoundOut() {
    Rule hasty =
        (now, others) ->
            now.next(others.stream().filter(spoken -> spoken != ClusterVersion.AWAY).toList());

    assertThatThrownBy(() -> run(hasty)).isInstanceOf(AssertionError.class);
  }

  /** Mutant 66: the newest of the members decides. */
  @Test
  void aClusterThatSpeaksTheNewestIsFoundOut() {
    Rule proud = (now, _) -> now.next(List.of(ClusterVersion.NEWEST));

    assertThatThrownBy(() -> run(proud)).isInstanceOf(AssertionError.class);
  }

  /** Mutant 67: what was proposed before a downgrade counts after it. */
  @Test
  void aClusterThatListensToLateProposalsIsFoundOut() {
    Rule forgetful = (now, others) -> now.next(others).map(ClusterVersionTest::ofNoDowngrade);

    assertThatThrownBy(() -> run(forgetful)).isInstanceOf(AssertionError.class);
  }

  /** As it stands in logs of members that did not tell yet which downgrade they knew of. */
  private static VersionChange ofNoDowngrade(VersionChange change) {
    return change.toBuilder().clearKnownDowngrade().build();
  }

  @Test
  void aProposalFromBeforeADowngradeDoesNotEndIt() {
    var mixed = new ClusterVersion(6, 0, 0);
    var late = mixed.next(List.of(7, 7)).orElseThrow();
    var upgraded = mixed.after(late, 1);
    var goesBack = upgraded.after(VersionChange.newBuilder().setDowngradeTo(6).build(), 2);
    var lowered = goesBack.after(goesBack.next(List.of(7, 7)).orElseThrow(), 3);

    assertThat(lowered).isEqualTo(new ClusterVersion(6, 6, 2));
    assertThat(lowered.after(late, 4)).isEqualTo(lowered);
    assertThat(lowered.after(ofNoDowngrade(late), 4)).isEqualTo(new ClusterVersion(7, 0, 2));
  }

  @Test
  void aDowngradeEndsWhenAllOthersHaveGoneBack() {
    var under = new ClusterVersion(7, 6, 1);

    var lowered = under.after(under.next(List.of(7, 7)).orElseThrow(), 2);

    assertThat(lowered).isEqualTo(new ClusterVersion(6, 6, 1));
    assertThat(lowered.next(List.of(7, 6))).isEmpty();
    assertThat(lowered.after(lowered.next(List.of(6, 6)).orElseThrow(), 3))
        .isEqualTo(new ClusterVersion(6, 0, 1));
  }

  @Test
  void aChangeThatComesTooLateHasNoEffect() {
    var speak6 = VersionChange.newBuilder().setSpeak(6).build();

    assertThat(new ClusterVersion(7, 0, 0).after(speak6, 1)).isEqualTo(new ClusterVersion(7, 0, 0));
  }
}
