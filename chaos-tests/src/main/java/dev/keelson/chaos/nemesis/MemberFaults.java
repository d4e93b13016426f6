package dev.keelson.chaos.nemesis;

import dev.keelson.chaos.harness.Environment;
import dev.keelson.chaos.harness.Witness;
import dev.keelson.chaos.history.Item;
import dev.keelson.chaos.workload.Administration;
import dev.keelson.chaos.workload.Membership;
import dev.keelson.chaos.workload.Recorder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Changes the members of the cluster, and its leader. */
final class MemberFaults {
  private static final int MOVES = 3;

  private final Environment environment;
  private final Recorder recorder;
  private final Witness witness;
  private final Duration soon;
  private final IntConsumer startAgain;
  private final Set<Integer> forced = new HashSet<>();

  /**
   * @param soon how long a removed member may take to end by itself
   * @param startAgain starts a member, unless it runs
   */
  MemberFaults(
      Environment environment,
      Recorder recorder,
      Witness witness,
      Duration soon,
      IntConsumer startAgain) {
    this.environment = environment;
    this.recorder = recorder;
    this.witness = witness;
    this.soon = soon;
    this.startAgain = startAgain;
  }

  /** The member is lost with its disk while the fault lasts; then another takes its place. */
  Holding replace(int victim) {
    long since = recorder.now();
    environment.kill(victim);
    return new Holding(
        FaultKind.REPLACE_FOLLOWER,
        "member " + victim,
        since,
        () -> !environment.isRunning(victim),
        () -> {
          // Another fault may have started it meanwhile.
          environment.kill(victim);
          Membership membership = membership(victim);
          membership.remove();
          renew(victim);
          membership.add(false);
          startAgain.accept(victim);
        });
  }

  /** The member comes back by itself, with an empty disk and the flags that it had. */
  Holding loseDisk(int victim) {
    long since = recorder.now();
    environment.kill(victim);
    return new Holding(
        FaultKind.LOSE_DISK,
        "member " + victim,
        since,
        () -> !environment.isRunning(victim),
        () -> {
          environment.wipe(victim);
          environment
              .time()
              .await(
                  soon,
                  () -> {
                    // If nobody answered it on a busy machine, only its next start asks again.
                    startAgain.accept(victim);
                    return environment.isWhole();
                  });
        });
  }

  /** The member is removed while it runs, and ends by itself; then another joins as a learner. */
  Holding exchange(FaultKind kind, int victim) {
    long since = recorder.now();
    Membership membership = membership(victim);
    membership.remove();
    environment.time().await(soon, () -> !environment.isRunning(victim));
    boolean ended = !environment.isRunning(victim);
    environment.kill(victim);
    renew(victim);
    return new Holding(
        kind,
        "member " + victim,
        since,
        () -> true,
        () -> true,
        () -> ended ? "the member exited on its own" : "the member did not exit on its own",
        () -> {
          membership.add(true);
          // Restarted if it ends, as a service manager would: on a busy machine its request for the
          // list of members may have timed out.
          membership.promote(() -> startAgain.accept(victim));
        });
  }

  /**
   * The disks are lost one after the other, so that the last member has all that was acknowledged:
   * the checkers take no loss for granted.
   *
   * @param last goes on alone
   */
  Holding loseQuorum(int leader, int last) {
    long since = recorder.now();
    var lost =
        Stream.concat(all().filter(member -> member != leader && member != last), Stream.of(leader))
            .toList();
    if (!forced.add(last)) {
      // A member takes --force-new-cluster at two starts in a row for a forgotten flag.
      environment.kill(last);
      startAgain.accept(last);
    }
    int minority = (environment.size() - 1) / 2;
    lost.subList(0, minority).forEach(environment::kill);
    if (!hasAllThatIsAcknowledged(last)) {
      return new Holding(
          FaultKind.LOSE_QUORUM,
          "members " + lost.subList(0, minority),
          since,
          () -> false,
          () -> lost.subList(0, minority).forEach(startAgain::accept));
    }
    lost.subList(minority, lost.size()).forEach(environment::kill);
    environment.kill(last);
    witness.gone(last);
    recorder.add(new Item.MemberStarted(last, recorder.now()));
    environment.startAlone(last);
    return new Holding(
        FaultKind.LOSE_QUORUM,
        "all members",
        since,
        () -> true,
        () -> environment.leader().equals(OptionalInt.of(last)),
        () -> "member %d continued as the only member".formatted(last),
        () -> join(last, lost));
  }

  /**
   * Without a minority it is in each majority. What it answers after it has gone through the log
   * tells that nothing before that is missing here.
   */
  private boolean hasAllThatIsAcknowledged(int last) {
    return environment
        .time()
        .await(
            soon,
            () -> {
              try (var member = Administration.of(environment, last)) {
                return member.hasSpace();
              }
            });
  }

  /** Others take the places of those that were lost. */
  private void join(int last, List<Integer> lost) {
    var there = new ArrayList<>(List.of(last));
    for (int joining : lost) {
      var membership = new Membership(environment, there, environment.peerUrl(joining));
      there.add(joining);
      witness.gone(joining);
      environment.renew(joining, there);
      membership.add(true);
      membership.promote(() -> startAgain.accept(joining));
    }
  }

  private Stream<Integer> all() {
    return IntStream.range(0, environment.size()).boxed();
  }

  /** The number belongs to another member from now on. */
  private void renew(int victim) {
    witness.gone(victim);
    environment.renew(victim, all().toList());
  }

  private Membership membership(int victim) {
    List<Integer> others = all().filter(other -> other != victim).toList();
    return new Membership(environment, others, environment.peerUrl(victim));
  }

  /**
   * @param leader waits for a leader
   */
  Holding moveLeader(IntSupplier leader) {
    long since = recorder.now();
    var moved = new AtomicInteger();
    var asked = new AtomicInteger();
    environment
        .time()
        .await(
            soon,
            () -> {
              int from = leader.getAsInt();
              // In turn: a member that lags cannot become leader.
              int to = (from + 1 + asked.getAndIncrement() % 2) % environment.size();
              try (var member = Administration.of(environment, from)) {
                return member.handOverTo(to) && moved.incrementAndGet() >= MOVES;
              }
            });
    return new Holding(
        FaultKind.MOVE_LEADER,
        "the current leader",
        since,
        () -> true,
        () -> moved.get() > 0,
        () -> "%d times".formatted(moved.get()),
        () -> {});
  }
}
