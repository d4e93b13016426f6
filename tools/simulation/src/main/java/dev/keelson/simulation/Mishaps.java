package dev.keelson.simulation;

import dev.keelson.machine.testing.SimulatedDisk;
import dev.keelson.machine.testing.Survival;
import dev.keelson.raft.RaftStatus;
import dev.keelson.server.cluster.Member;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Operating mistakes with volumes and processes, from which members must recover automatically.
 * They hit one machine at a time, so a majority always keeps its disks and all other invariants
 * stay in force. No operator removes a member in these runs.
 */
final class Mishaps {
  private static final int ACTOR = 97;
  private static final long SECOND = 1_000_000_000;
  private static final long POLL_NANOS = SECOND / 10;
  private static final int LEAST_MEMBERS = 3;

  /** Long enough for the others to replace a member that is away. */
  private static final long REPLACEMENT_NANOS = 10 * SECOND;

  /** After more, a member waits for its operator. */
  private static final int MAX_CORRUPTIONS = 3;

  private static final long SETTLE_NANOS = 5 * SECOND;

  private final World world;
  private final boolean active;
  private final Healing healing;
  private final Growth growth;
  private final List<SimulatedMember> twins = new ArrayList<>();

  /** What a machine writes to while its volume is not mounted; it keeps that for the next time. */
  private final Map<SimulatedMember, SimulatedDisk> rootDisks = new HashMap<>();

  /** What each member had acknowledged when an old copy replaced its disk. */
  private final List<RaftStatus> rolledBack = new ArrayList<>();

  /** The machine of the last mishap; no other one is hit until it has healed. */
  private @Nullable SimulatedMember last;

  private boolean inProgress;
  private int corruptions;

  Mishaps(World world, List<Fault> faults) {
    this.world = world;
    this.active = faults.stream().anyMatch(fault -> Fault.Kind.MISHAPS.contains(fault.kind()));
    this.healing = new Healing(world);
    this.growth = new Growth(world, LEAST_MEMBERS);
  }

  /** Whether the plan has a mishap. Members then run with {@code --rejoin}, under a supervisor. */
  boolean areActive() {
    return active;
  }

  Healing healing() {
    return healing;
  }

  /** Second processes with a member's name. They are not among the world's members. */
  List<SimulatedMember> twins() {
    return twins;
  }

  /** Whether no mishap is in progress and every machine runs a voter again. */
  boolean areOver() {
    return !active || (!inProgress && growth.isIdle() && healing.isComplete());
  }

  /** Starts the mishap as soon as the cluster can bear it. */
  void strike(SimulatedMember victim, Fault fault) {
    if (world.settings().load().changeNanos() > 0) {
      return;
    }
    if (fault.kind() == Fault.Kind.GROW && !growth.begin()) {
      return;
    }
    var target = fault.kind() == Fault.Kind.GROW ? world.members().getFirst() : victim;
    when(
        () -> world.faultsAreOver() || mayHit(target),
        () -> {
          if (!world.faultsAreOver()) {
            begin(target, fault);
          }
        });
  }

  private void begin(SimulatedMember victim, Fault fault) {
    last = victim;
    inProgress = true;
    healing.mayStop(victim);
    world.log("%s begins on %s", fault.kind(), victim.name());
    if (fault.kind() == Fault.Kind.UNMOUNT) {
      unmount(victim, fault);
    } else if (fault.kind() == Fault.Kind.OLD_COPY) {
      takeCopy(victim, fault);
    } else if (fault.kind() == Fault.Kind.TWIN) {
      startTwin(victim, fault);
    } else if (fault.kind() == Fault.Kind.CORRUPT_WAL_END) {
      corruptWalEnd(victim, fault);
    } else if (fault.kind() == Fault.Kind.WIPE_TWICE) {
      wipeTwice(victim, fault);
    } else {
      wipe(victim, isSet(fault, 0));
      end("founders of a grown cluster wiped");
    }
  }

  private boolean mayHit(SimulatedMember victim) {
    if (inProgress || world.members().size() < LEAST_MEMBERS || !growth.isIdle()) {
      return false;
    }
    return victim == last || (healing.isComplete() && areAllKnown() && areOldCopiesRepaired());
  }

  /**
   * A member on an old copy looks like a healthy voter until a leader reaches it. Its data counts
   * as lost until it has caught up or has been replaced.
   */
  private boolean areOldCopiesRepaired() {
    return rolledBack.stream()
        .allMatch(
            promised ->
                world.processOf(promised.id()).map(life -> holds(life, promised)).orElse(true));
  }

  /** A member that nobody has on record yet cannot be told from a stranger. */
  private boolean areAllKnown() {
    long version = world.monitor().configurations().committed().version();
    return world.members().stream()
        .map(member -> member.life().orElseThrow().core().store().members().table())
        .allMatch(
            table ->
                table.version() == version && table.members().stream().allMatch(Member::isStarted));
  }

  private void end(String what) {
    inProgress = false;
    world.count(what);
    world.log("%s", what);
  }

  // ---- The mishaps ------------------------------------------------------------------------------

  private void unmount(SimulatedMember victim, Fault fault) {
    var volume = victim.disk();
    var root = rootDisks.computeIfAbsent(victim, _ -> new SimulatedDisk(fault.choice()));
    victim.restartOn(root, POLL_NANOS);
    later(
        fault.durationNanos() + (isSet(fault, 0) ? REPLACEMENT_NANOS : 0),
        () -> {
          victim.restartOn(volume, POLL_NANOS);
          end("volumes that returned");
        });
  }

  /** Zeros look like a torn write, so only a record of the sync that has survived reveals them. */
  private void corruptWalEnd(SimulatedMember victim, Fault fault) {
    if (!healing.isVoter(victim) || corruptions >= MAX_CORRUPTIONS) {
      end("WALs left intact");
      return;
    }
    corruptions++;
    boolean zeros = isSet(fault, 0);
    victim.powerLoss(zeros ? Survival.EVERYTHING : Survival.NOTHING, POLL_NANOS);
    DiskFaults.corruptWalEnd(victim, zeros, new Chance(fault.choice()));
    when(() -> victim.life().isPresent(), () -> end("corrupt WAL ends"));
  }

  private void takeCopy(SimulatedMember victim, Fault fault) {
    if (!healing.isVoter(victim)) {
      end("disk copies not taken");
      return;
    }
    var copy = new SimulatedDisk(fault.choice());
    try {
      copy(victim.disk(), copy, victim.config().identity().dataDir());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    long id = victim.id();
    later(
        fault.durationNanos(),
        () -> {
          if (victim.id() == id && victim.life().isPresent()) {
            putBack(victim, copy);
          } else {
            end("disk copies not used");
          }
        });
  }

  private static void copy(SimulatedDisk from, SimulatedDisk to, Path directory)
      throws IOException {
    to.createDirectories(directory);
    to.syncDirectory(directory.resolve("..").normalize());
    for (String name : from.list(directory)) {
      Path path = directory.resolve(name);
      if (from.isDirectory(path)) {
        copy(from, to, path);
      } else {
        to.plant(path, from.contents(path));
      }
    }
  }

  /**
   * Only once all others hold what the victim has acknowledged. Before that, the old copy and a
   * lagging member could form a majority without it, which no member can detect.
   */
  private void putBack(SimulatedMember victim, SimulatedDisk copy) {
    var promised = victim.life().orElseThrow().core().replica().status();
    long deadline = world.timeline().now() + SETTLE_NANOS;
    victim.hold();
    when(
        () -> othersHold(victim, promised) || world.timeline().now() >= deadline,
        () -> {
          boolean isSafe = othersHold(victim, promised);
          if (isSafe) {
            world.monitor().rolledBack(victim.id());
            rolledBack.add(promised);
          }
          victim.restartOn(isSafe ? copy : victim.disk(), 0);
          end(isSafe ? "old disk copies put back" : "disk copies not used");
        });
  }

  private boolean othersHold(SimulatedMember victim, RaftStatus promised) {
    var leader = world.leader().flatMap(SimulatedMember::life);
    return leader
            .filter(life -> life.core().replica().status().term() >= promised.term())
            .isPresent()
        && world.members().stream()
            .filter(other -> other != victim)
            .allMatch(other -> other.life().filter(life -> holds(life, promised)).isPresent());
  }

  private static boolean holds(MemberLife life, RaftStatus promised) {
    var applied = life.core().store().current().applied();
    return applied.index() >= promised.lastIndex() && applied.term() >= promised.term();
  }

  /** The real member is then stopped for a while, as for an upgrade. */
  private void startTwin(SimulatedMember victim, Fault fault) {
    if (twins.size() < LEAST_MEMBERS) {
      var twin = world.twinOf(victim, twins.size(), isSet(fault, 0));
      twins.add(twin);
      healing.mayStop(twin);
      twin.start();
    }
    later(
        fault.durationNanos(),
        () -> {
          victim.kill(REPLACEMENT_NANOS);
          end("members stopped while another process had their name");
        });
  }

  /** The second time either during the first rejoin, or after it. */
  private void wipeTwice(SimulatedMember victim, Fault fault) {
    wipe(victim, isSet(fault, 1));
    later(
        fault.durationNanos(),
        () ->
            when(
                () -> isSet(fault, 0) || healing.isVoter(victim) || world.faultsAreOver(),
                () -> {
                  wipe(victim, isSet(fault, 2));
                  end("members wiped twice");
                }));
  }

  /**
   * Empties the victim's disk.
   *
   * @param first whether all members restart, and the victim finds none of the others running
   */
  private void wipe(SimulatedMember victim, boolean first) {
    if (first && !world.faultsAreOver()) {
      world.members().forEach(member -> member.kill(SECOND));
    }
    victim.restartOn(new SimulatedDisk(world.timeline().now()), POLL_NANOS);
  }

  private static boolean isSet(Fault fault, int bit) {
    // The lowest bits choose the victim.
    return (fault.choice() >> (Byte.SIZE + bit) & 1) == 1;
  }

  private void later(long nanos, Runnable action) {
    world.timeline().plan(nanos, ACTOR, action);
  }

  private void when(BooleanSupplier condition, Runnable action) {
    if (condition.getAsBoolean()) {
      action.run();
    } else {
      later(POLL_NANOS, () -> when(condition, action));
    }
  }
}
