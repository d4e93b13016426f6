package dev.keelson.simulation;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.keelson.machine.testing.SimulatedDisk;
import dev.keelson.server.MemberStop;
import dev.keelson.server.RemovedException;
import dev.keelson.server.StartException;
import dev.keelson.server.cluster.ServerIdentity;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Supervises the members in a run with {@link Mishaps}, and checks I30 to I32. */
final class Healing {
  private static final int START_AGAIN = 1;
  private static final long RESTART_NANOS = 500_000_000;

  private final World world;
  private final Set<SimulatedMember> hit = new HashSet<>();

  /** The data directory that each id first ran on. */
  private final Map<Long, Long> incarnations = new HashMap<>();

  /** The ids under which each disk has received log entries. */
  private final Map<SimulatedDisk, Set<Long>> stored = new HashMap<>();

  Healing(World world) {
    this.world = world;
  }

  /** From now on the process may exit with code 1, and is restarted then. */
  void mayStop(SimulatedMember member) {
    hit.add(member);
  }

  /** Whether the process runs on an empty disk under an id that has had data, or is a twin. */
  boolean isImpostor(SimulatedMember member, ServerIdentity identity) {
    if (world.mishaps().twins().contains(member)) {
      return true;
    }
    var first = incarnations.putIfAbsent(identity.memberId(), identity.incarnation());
    if (first == null && hit.contains(member)) {
      world.monitor().configurations().cameBack(identity.memberId());
    }
    return first != null && first != identity.incarnation();
  }

  /** I32: a start under a new id has kept the data of all earlier ids on this disk. */
  void started(MemberLife life) {
    var member = life.member();
    if (life.isImpostor() && world.members().contains(member)) {
      world.count("empty members that started under an old id");
      if (member.config().initialCluster().members().size() == 1) {
        world.backups().founderStartedEmpty(life);
      }
    }
    for (long id : stored.getOrDefault(member.disk(), Set.of())) {
      if (id != life.id()) {
        check("I32", hasDataOf(member, id), "%s has deleted the data of %x", member.name(), id);
        world.count("starts with old data kept aside");
      }
    }
  }

  private static boolean hasDataOf(SimulatedMember member, long id) {
    var disk = member.disk();
    Path dataDir = member.config().identity().dataDir();
    try {
      for (String name : disk.list(dataDir)) {
        Path home = dataDir.resolve(name);
        if (disk.isDirectory(home)
            && disk.exists(home.resolve("MEMBER"))
            && new String(disk.contents(home.resolve("MEMBER")), UTF_8)
                .contains("\n" + Long.toHexString(id) + "\n")) {
          return !disk.list(home.resolve("wal")).isEmpty()
              && !disk.list(home.resolve("state")).isEmpty();
        }
      }
      return false;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** I30, after every event of a process. */
  void look(MemberLife life) {
    world.backups().recordTimeline(life);
    var member = life.member();
    boolean hasEntries = life.core().replica().status().lastIndex() > 0;
    if (world.mishaps().twins().contains(member)) {
      boolean isMember = world.monitor().configurations().committed().contains(life.id());
      check("I30", !isMember, "the process at %s has become a member", member.url());
      check("I30", !hasEntries, "the process at %s has received entries", member.url());
    } else if (hasEntries && !life.isImpostor()) {
      stored.computeIfAbsent(member.disk(), _ -> new TreeSet<>()).add(life.id());
    }
  }

  /**
   * I31: only a member that was hit stops, and with the code that makes a supervisor restart it.
   */
  void stopped(MemberLife life, MemberStop how) {
    var member = life.member();
    check(
        "I31",
        hit.contains(member) && how.exitCode() == START_AGAIN,
        "%s exits with code %d, though no operator removed it: %s",
        member.name(),
        how.exitCode(),
        how);
    world.count("members that exited to rejoin");
    world.log("%s stops: %s", member.name(), how);
    life.plan(0, () -> member.kill(RESTART_NANOS));
  }

  /** Returns whether the refused start is repeated; otherwise the usual rules judge it. */
  boolean restarts(SimulatedMember member, StartException refusal) {
    check(
        "I31",
        !(refusal instanceof RemovedException),
        "%s exits as removed, though no operator removed it",
        member.name());
    // A server waits instead of exiting then.
    boolean awaitsRepair =
        String.valueOf(refusal.getMessage())
            .matches(
                ".*; (no other member (responds|offers)|failed to fetch a store"
                    + "|a rejoin requires \\d+ other|member \\S+ must finish).*");
    if (!hit.contains(member) || (refusal.exitCode() != START_AGAIN && !awaitsRepair)) {
      return false;
    }
    world.log("%s failed to start: %s", member.name(), String.valueOf(refusal.getMessage()));
    member.kill(RESTART_NANOS);
    return true;
  }

  /** Whether the machine runs a voter of the committed configuration, on that voter's disk. */
  boolean isVoter(SimulatedMember member) {
    var committed = world.monitor().configurations().committed();
    return member
        .life()
        .filter(life -> !life.isImpostor() && committed.isVoter(life.id()))
        .isPresent();
  }

  /** Whether every machine runs a voter, and no former id is left in the configuration. */
  boolean isComplete() {
    var committed = world.monitor().configurations().committed();
    return world.members().stream().allMatch(this::isVoter)
        && !committed.isJoint()
        && committed.members().size() == world.members().size();
  }

  private static void check(String invariant, boolean holds, String message, Object... arguments) {
    if (!holds) {
      throw new SimulationFailure(invariant, message.formatted(arguments));
    }
  }
}
