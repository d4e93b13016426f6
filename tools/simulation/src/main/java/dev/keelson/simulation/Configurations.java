package dev.keelson.simulation;

import dev.keelson.raft.Entry;
import dev.keelson.raft.EntryType;
import dev.keelson.raft.LogReader;
import dev.keelson.raft.membership.Configuration;
import dev.keelson.raft.membership.ConfigurationCodec;
import dev.keelson.raft.quorum.JointConfig;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import java.util.function.LongUnaryOperator;

/**
 * Checks the changes of the members (I11, I12) by the committed log, not by what members report.
 */
final class Configurations {
  private static final long READ_BYTES = 1 << 20;

  private final TreeMap<Long, Configuration> committedByVersion = new TreeMap<>();
  private final Map<Long, Configuration> inForce = new TreeMap<>();
  private final Set<Long> present;
  private final Set<Long> removed = new HashSet<>();
  private Configuration committed;

  /** Members that lost their data, with the entry that took each back; 0 before there is one. */
  private final Map<Long, Long> cameBack = new TreeMap<>();

  /** With which an operator goes on alone; 0 if none does. */
  private long recoveredOn;

  Configurations(Configuration birth) {
    this.committed = birth;
    this.present = new TreeSet<>(birth.members());
    committedByVersion.put(birth.version(), birth);
  }

  /** The last configuration that was committed anywhere. */
  Configuration committed() {
    return committed;
  }

  /**
   * An operator gives up all other members: the next configuration is this one alone, which no
   * quorum before has agreed to.
   */
  void recoversOn(long id) {
    recoveredOn = id;
  }

  /** The member has lost its data, and wants to be one again. */
  void cameBack(long id) {
    cameBack.putIfAbsent(id, 0L);
  }

  /**
   * I27: a member that lost its data votes once it holds all that was committed when it was taken
   * back.
   *
   * @param durable the last entry that is durable on a member
   */
  void holdsWhatItMissed(LongUnaryOperator durable) {
    for (var back : cameBack.entrySet()) {
      long id = back.getKey();
      check(
          "I27",
          !committed.isVoter(id) || durable.applyAsLong(id) >= back.getValue(),
          "%x votes with entries up to %d, but was readmitted at entry %d",
          id,
          durable.applyAsLong(id),
          back.getValue());
    }
  }

  /** Whether the member was removed: its id never comes back. */
  boolean isRemoved(long id) {
    return removed.contains(id);
  }

  /** Takes each committed entry that holds a configuration, once and in the log's order. */
  void committed(Entry entry) {
    var next = ConfigurationCodec.decode(entry.payload());
    check(
        "I11",
        next.version() == committed.version() + 1,
        "%s is committed after %s",
        next,
        committed);
    for (long id : present) {
      if (!next.contains(id)) {
        removed.add(id);
      }
    }
    for (long id : next.members()) {
      check("I12", !removed.contains(id), "removed member %x was added again by %s", id, next);
    }
    cameBack.replaceAll(
        (id, takenAt) -> takenAt == 0 && next.contains(id) ? entry.index() : takenAt);
    present.clear();
    present.addAll(next.members());
    committed = next;
    committedByVersion.put(next.version(), next);
  }

  /** The member uses this configuration from now on. */
  void inForce(MemberLife life, Configuration configuration, long committedEverywhere) {
    inForce.put(life.id(), configuration);
    boolean isRecovery = configuration.members().equals(Set.of(recoveredOn));
    if (configuration.version() <= committed.version() || isRecovery) {
      return; // It is behind, and cannot win an election; or no other member is left.
    }
    int uncommitted = uncommitted(life.core().log(), committedEverywhere);
    check(
        "I11",
        uncommitted <= 1,
        "%s has %d uncommitted configurations",
        life.member().name(),
        uncommitted);
    check(
        "I11",
        JointConfig.of(committed).alwaysMeets(JointConfig.of(configuration)),
        "%s: quorums of %s and %s may not intersect",
        life.member().name(),
        committed,
        configuration);
  }

  private static int uncommitted(LogReader log, long committedEverywhere) {
    int found = 0;
    long next = Math.max(log.firstIndex(), committedEverywhere + 1);
    while (next <= log.lastIndex()) {
      for (var entry : log.read(next, log.lastIndex() + 1, READ_BYTES)) {
        found += entry.type() == EntryType.CONFIGURATION ? 1 : 0;
        next++;
      }
    }
    return found;
  }

  /**
   * A leader that removes itself may lead until it knows that the removal is committed
   * (dissertation 4.2.2).
   */
  void leads(MemberLife life) {
    var own = life.core().replica().status().configuration();
    var before = committedByVersion.getOrDefault(own.version() - 1, own);
    check(
        "I12",
        own.isVoter(life.id()) || before.isVoter(life.id()),
        "%s leads although it is a voter neither in %s nor in the earlier %s",
        life.member().name(),
        own,
        before);
  }

  /** Whether these members have a majority in every configuration that any member knows of. */
  boolean canDecide(LongPredicate alive) {
    var decisive = new ArrayList<>(withAllThatFollow(committed));
    for (var known : inForce.values()) {
      if (known.version() > committed.version()) {
        decisive.addAll(withAllThatFollow(known));
      }
    }
    return decisive.stream().allMatch(configuration -> wins(configuration, alive));
  }

  private static List<Configuration> withAllThatFollow(Configuration first) {
    var all = new ArrayList<Configuration>();
    for (var next = Optional.of(first); next.isPresent(); next = next.get().next()) {
      all.add(next.get());
    }
    return all;
  }

  private static boolean wins(Configuration configuration, LongPredicate alive) {
    return isMajority(configuration.voters(), alive)
        && (!configuration.isJoint() || isMajority(configuration.outgoing(), alive));
  }

  private static boolean isMajority(Collection<Long> voters, LongPredicate alive) {
    return voters.stream().filter(alive::test).count() > voters.size() / 2;
  }

  private static void check(String invariant, boolean holds, String message, Object... arguments) {
    if (!holds) {
      throw new SimulationFailure(invariant, message.formatted(arguments));
    }
  }
}
