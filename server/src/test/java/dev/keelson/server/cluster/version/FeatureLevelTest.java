package dev.keelson.server.cluster.version;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.UnsafeByteOperations;
import dev.keelson.api.command.Capabilities;
import dev.keelson.api.command.Command;
import dev.keelson.api.command.VersionChange;
import dev.keelson.api.etcdserverpb.DeleteRangeRequest;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.status.EtcdError;
import dev.keelson.raft.RaftStatus;
import dev.keelson.server.replication.FeatureGate;
import dev.keelson.server.replication.replica.Completion;
import dev.keelson.server.replication.replica.Outcome;
import dev.keelson.server.replication.replica.Replica;
import dev.keelson.server.state.apply.ApplyResult;
import dev.keelson.server.state.apply.VersionRegister;
import dev.keelson.testing.Seeds;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A model of members that are upgraded, rolled back, stopped, added and removed at random, while
 * large deletes arrive. Proposals reach the log late and out of order.
 */
@Tag("UP-level")
@Tag("safety")
class FeatureLevelTest {
  private static final int STEPS = 300;
  private static final Capabilities NEW = Features.forHeap(512 << 20);
  private static final Command LARGE_DELETE =
      Command.newBuilder().setDeleteRange(DeleteRangeRequest.getDefaultInstance()).build();
  private static final ApplyResult DONE = new ApplyResult.MemberPublished();
  private static final ApplyResult REFUSED = new ApplyResult.Refused(EtcdError.TOO_MANY_CHANGES);
  private static final VersionChange DOWNGRADE =
      VersionChange.newBuilder().setDowngradeTo(6).build();
  private static final VersionChange CANCEL =
      VersionChange.newBuilder().setEndDowngrade(true).build();

  private record Entry(Command stored, Member proposer, Completion<ApplyResult> completion) {}

  private static final class Cluster {
    final Random random;
    final UnaryOperator<List<Optional<Capabilities>>> bug;
    final List<Member> members = new ArrayList<>();
    final List<Entry> underWay = new ArrayList<>();
    final List<Entry> log = new ArrayList<>();

    /** The result of each entry on the first member that applied it. */
    final List<ApplyResult> results = new ArrayList<>();

    /** Whether all members have ever run the new build at the same time. */
    boolean wasUpgraded;

    Cluster(long seed, UnaryOperator<List<Optional<Capabilities>>> bug) {
      this.random = new Random(seed);
      this.bug = bug;
      for (int i = 0; i < 3; i++) {
        members.add(new Member(this));
      }
    }

    void step() {
      var member = members.get(random.nextInt(members.size()));
      switch (random.nextInt(16)) {
        case 0, 1 -> member.up = random.nextInt(3) > 0;
        case 2, 3 -> member.isNew = random.nextInt(5) > 0;
        case 4 -> changeMembers(member);
        case 5 -> member.order(random.nextInt(3) == 0 ? DOWNGRADE : CANCEL);
        case 6, 7 -> member.updateVersion();
        case 8, 9 -> member.delete(_ -> {});
        case 10, 11, 12 -> append();
        default -> member.apply();
      }
      wasUpgraded |= members.stream().allMatch(one -> one.isNew);
    }

    /** Learners and voters count alike. A new member has not started yet. */
    private void changeMembers(Member member) {
      if (members.size() > 3) {
        members.remove(member);
      } else {
        members.add(new Member(this));
        members.getLast().up = false;
      }
    }

    private void append() {
      if (!underWay.isEmpty()) {
        log.add(underWay.remove(random.nextInt(underWay.size())));
      }
    }

    void settle() {
      for (int round = 0; round < 20; round++) {
        log.addAll(underWay);
        underWay.clear();
        members.forEach(Member::apply);
        members.forEach(Member::updateVersion);
      }
    }

    ApplyResult deleteThrough(Member member) {
      var outcomes = new ArrayList<Outcome<ApplyResult>>();
      member.delete(outcomes::add);
      settle();
      assertThat(outcomes).hasSize(1);
      return ((Outcome.Success<ApplyResult>) outcomes.getFirst()).value();
    }
  }

  private static final class Member implements Replica {
    final Cluster cluster;
    ClusterVersion version = ClusterVersion.UNDECIDED;
    boolean up = true;
    boolean isNew;
    int applied;

    Member(Cluster cluster) {
      this.cluster = cluster;
    }

    Capabilities capabilities() {
      return isNew ? NEW : Features.BASE;
    }

    boolean reaches(Member other) {
      return other.up && other.capabilities().getFeatureLevel() >= version.features().usedLevel();
    }

    List<Member> others() {
      return cluster.members.stream().filter(other -> other != this).toList();
    }

    Capabilities usable() {
      var seen =
          others().stream()
              .map(other -> Optional.of(other).filter(this::reaches).map(Member::capabilities));
      return version.usable(NEW, cluster.bug.apply(seen.toList()));
    }

    void updateVersion() {
      var spoken = others().stream().map(other -> reaches(other) ? 7 : ClusterVersion.AWAY);
      version.next(spoken.toList(), usable()).ifPresent(this::order);
    }

    void order(VersionChange change) {
      if (up && isNew) {
        propose(VersionRegister.command(change).build(), _ -> {});
      }
    }

    void delete(Completion<ApplyResult> completion) {
      if (up) {
        (isNew ? new FeatureGate(this, this::usable, _ -> Optional.empty()) : this)
            .propose(LARGE_DELETE, completion);
      }
    }

    @Override
    public void propose(Command command, Completion<ApplyResult> completion) {
      if (command.getFeatureLevel() > 0) {
        assertThat(cluster.wasUpgraded).as("level used before all members had it").isTrue();
        assertThat(version.isDowngrading()).as("level used during a downgrade").isFalse();
        assertThat(others()).as("connected peers").allMatch(one -> one.isNew || !reaches(one));
      }
      cluster.underWay.add(new Entry(CommandEnvelope.wrap(command), this, completion));
    }

    void apply() {
      while (up && applied < cluster.log.size()) {
        var entry = cluster.log.get(applied);
        if (!isNew && entry.stored.getOperationCase() == Command.OperationCase.OPERATION_NOT_SET) {
          return; // a release stops at a command that it does not know
        }
        var result = isNew ? applyAsNew(entry.stored) : applyAsRelease(entry.stored);
        if (applied == cluster.results.size()) {
          cluster.results.add(result);
        }
        assertThat(result)
            .as("result of entry %d", applied)
            .isEqualTo(cluster.results.get(applied));
        applied++;
        if (entry.proposer == this && isNew) {
          entry.completion.complete(new Outcome.Success<>(result));
        }
      }
    }

    private ApplyResult applyAsNew(Command stored) {
      var command = CommandEnvelope.unwrap(stored);
      version = version.afterUseOf(command.getFeatureLevel());
      if (command.hasVersionChange()) {
        version = version.after(command.getVersionChange(), applied + 1L);
        return DONE;
      }
      return FeatureLevel.LARGE_REQUESTS.isEnabledFor(command) ? DONE : REFUSED;
    }

    /** Release 34c18d46 ignores unknown fields, and drops them when it rewrites the version. */
    private ApplyResult applyAsRelease(Command stored) {
      if (!stored.hasVersionChange()) {
        return REFUSED;
      }
      var known = new ClusterVersion(version.minor(), version.target(), version.downgrade());
      var change = stored.getVersionChange().toBuilder().clearCapabilities().build();
      var next = known.after(change, applied + 1L);
      version = next.equals(known) ? version : next;
      return DONE;
    }

    @Override
    public void proposeAsLeader(Command command, Completion<ApplyResult> completion) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void awaitReadIndex(Completion<Long> completion) {
      throw new UnsupportedOperationException();
    }

    @Override
    public RaftStatus status() {
      throw new UnsupportedOperationException();
    }
  }

  private static LongStream seeds() {
    return Seeds.of(FeatureLevelTest.class, 60);
  }

  private static void run(long seed, UnaryOperator<List<Optional<Capabilities>>> bug) {
    try {
      var cluster = new Cluster(seed, bug);
      for (int step = 0; step < STEPS; step++) {
        cluster.step();
      }
      finishUpgrade(cluster);
    } catch (AssertionError e) {
      throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
    }
  }

  /** From any state, the documented upgrade and downgrade work. */
  private static void finishUpgrade(Cluster cluster) {
    var first = cluster.members.getFirst();
    var last = cluster.members.getLast();
    for (var member : cluster.members) {
      member.up = true;
      member.isNew = true;
    }
    cluster.wasUpgraded = true;
    cluster.settle();
    first.order(CANCEL);
    cluster.settle();

    last.up = false;
    assertThat(cluster.deleteThrough(first)).as("with one member down").isEqualTo(DONE);
    last.up = true;
    last.isNew = false;
    assertThat(first.reaches(last)).as("an old member is admitted").isFalse();

    last.isNew = true;
    first.order(DOWNGRADE);
    cluster.settle();
    last.isNew = false;
    assertThat(first.reaches(last)).as("an old member is admitted after a downgrade").isTrue();
    first.order(CANCEL);
    cluster.settle();
    assertThat(cluster.deleteThrough(first)).as("with an old member").isEqualTo(REFUSED);
    assertThat(last.applied).isEqualTo(cluster.log.size());
  }

  @Test
  void membersOfMixedLevelsAgreeOnEveryResult() {
    seeds().forEach(seed -> run(seed, UnaryOperator.identity()));
  }

  @Test
  void theModelDetectsAProposerThatIgnoresDisconnectedMembers() {
    UnaryOperator<List<Optional<Capabilities>>> bug =
        seen -> seen.stream().filter(Optional::isPresent).toList();

    assertThatThrownBy(() -> LongStream.range(1, 60).forEach(seed -> run(seed, bug)))
        .hasMessageContaining("level used before all members had it");
  }

  @Test
  void aNewClusterNeedsNoEntryBeforeItUsesTheLevel() {
    var undecided = ClusterVersion.UNDECIDED;

    assertThat(undecided.usable(NEW, List.of())).isEqualTo(NEW);
    assertThat(undecided.usable(NEW, List.of(Optional.of(NEW)))).isEqualTo(NEW);
    assertThat(undecided.usable(NEW, List.of(Optional.empty()))).isEqualTo(Features.BASE);
  }

  @Test
  void aLargeCommandNeedsTheLevelAndRoomInEveryHeap() {
    var cluster = new Cluster(1, UnaryOperator.identity());
    cluster.members.forEach(member -> member.isNew = true);
    cluster.wasUpgraded = true;
    var value = UnsafeByteOperations.unsafeWrap(new byte[33 << 20]);
    var put = Command.newBuilder().setPut(PutRequest.newBuilder().setValue(value)).build();
    var outcomes = new ArrayList<Outcome<ApplyResult>>();

    for (var usable : List.of(Features.BASE, Features.forHeap(256 << 20), NEW)) {
      new FeatureGate(cluster.members.getFirst(), () -> usable, _ -> Optional.empty())
          .propose(put, outcomes::add);
    }

    var refused = new Outcome.Failure<ApplyResult>(EtcdError.REQUEST_EXCEEDS_HEAP);
    assertThat(outcomes).containsExactly(refused, refused);
    assertThat(cluster.underWay).map(entry -> entry.stored.getFeatureLevel()).containsExactly(1);
  }

  @Test
  void aLevelOfALaterReleaseIsRefusedInDataAndInCommands() {
    var version = ClusterVersion.UNDECIDED.afterUseOf(9).afterRecovery();
    var stored = CommandEnvelope.wrap(LARGE_DELETE.toBuilder().setFeatureLevel(9).build());

    assertThat(version.refusalOf(Path.of("data"))).get().asString().contains("feature level 9");
    assertThatThrownBy(() -> CommandEnvelope.unwrap(stored)).hasMessageContaining("level 9");
  }
}
