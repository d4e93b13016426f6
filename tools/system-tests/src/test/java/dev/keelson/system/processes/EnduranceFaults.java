package dev.keelson.system.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.keelson.machine.disk.PosixDisk;
import dev.keelson.member.testing.MemberProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Injects faults alone and in pairs, and checks their effect. Not thread-safe. */
final class EnduranceFaults {
  /** A pair begins in this order, and ends in the reverse order. */
  enum Fault {
    NARROW_LINK,
    KILL_FOLLOWER,
    PAUSE_FOLLOWER,
    LOSE_DISK,
    KILL_LEADER,
    PAUSE_LEADER,
    RESTART_LEADER,
    CORRUPT_STORE,
    CORRUPT_WAL;

    boolean hitsLeader() {
      return this == KILL_LEADER || this == PAUSE_LEADER || this == RESTART_LEADER;
    }

    boolean corrupts() {
      return this == CORRUPT_STORE || this == CORRUPT_WAL;
    }

    /** There is only one leader, and a majority must keep its data. */
    boolean pairsWith(Fault other) {
      return this != other
          && !(hitsLeader() && other.hitsLeader())
          && !Stream.of(this, other).allMatch(fault -> fault.corrupts() || fault == LOSE_DISK);
    }
  }

  /** Replaces the seeded choice, as in {@code -Dfaults=A,B+C}. */
  static final String CHOSEN = System.getProperty("faults", "");

  /** The default load needs more than ten times as much. */
  private static final int NARROW_BYTES_PER_SECOND = 32 << 10;

  private static final String NOTICED = "failed to read stored data";
  private static final String CLEAN = "scrub found no corruption";
  private static final String STORE_REPAIRED = "replaced the store with that of a peer";
  private static final String WAL_REPAIRED = "dropped the WAL up to entry";

  /** After a failed merge, a member restarts within its process. */
  private static final String STORE_ERRORS =
      "found corrupt data|member failed thread=keelson-repair|backup failed.*(?i:corrupt)";

  private final EnduranceCluster cluster;
  private final List<MemberProcess> members;
  private final Random random;
  private final LongSupplier writes;
  private final Consumer<String> report;
  private final List<Set<Fault>> round = new ArrayList<>();
  private final List<Set<Fault>> injected = new ArrayList<>();

  EnduranceFaults(
      EnduranceCluster cluster, long seed, LongSupplier writes, Consumer<String> report) {
    this.cluster = cluster;
    this.members = cluster.members();
    this.random = new Random(seed);
    this.writes = writes;
    this.report = report;
  }

  /** A round has each fault alone and with a partner. */
  private void planRound() {
    if (CHOSEN.isEmpty()) {
      for (Fault fault : Fault.values()) {
        round.add(EnumSet.of(fault));
        round.add(
            EnumSet.of(fault, oneOf(Stream.of(Fault.values()).filter(fault::pairsWith).toList())));
      }
      Collections.shuffle(round, random);
      return;
    }
    for (String names : CHOSEN.split(",", -1)) {
      var faults = Stream.of(names.split("\\+", 2)).map(Fault::valueOf).toList();
      assertThat(faults.size() == 1 || faults.getFirst().pairsWith(faults.getLast()))
          .as("%s is a valid pair", names)
          .isTrue();
      round.add(EnumSet.copyOf(faults));
    }
  }

  /** Returns when all members are intact voters that serve again. */
  void injectNext(Duration longestOutage) throws IOException, InterruptedException {
    if (round.isEmpty()) {
      planRound();
    }
    Set<Fault> faults = round.removeFirst();
    var victims = chooseVictims(faults);
    var outage = Duration.ofSeconds(random.nextLong(2, longestOutage.toSeconds() + 1));
    var leader = chooseLeader(victims);
    var names = new EnumMap<Fault, String>(Fault.class);
    victims.forEach((fault, victim) -> names.put(fault, victim.spec().name()));
    names.computeIfPresent(Fault.NARROW_LINK, (_, _) -> "all");
    report.accept(
        "%s for %d s, with leader %s".formatted(names, outage.toSeconds(), leader.spec().name()));
    cluster.makeLeader(leader);
    cluster.checkAlive();
    var ids = StoreCheck.memberIds(members);
    var checks = new ArrayList<Runnable>();
    var endings = new ArrayList<Runnable>();
    for (var victim : victims.entrySet()) {
      endings.addFirst(begin(victim.getKey(), victim.getValue(), checks));
    }
    for (Runnable ending : endings) {
      // In a pair, one member begins to recover while the other fault lasts.
      Thread.sleep(outage);
      ending.run();
      outage = outage.dividedBy(2);
    }
    checks.forEach(Runnable::run);
    members.forEach(MemberProcess::awaitServing);
    StoreCheck.memberIds(members)
        .forEach(
            (member, id) ->
                assertThat(!id.equals(ids.get(member)))
                    .as("%s has a new ID", member.spec().name())
                    .isEqualTo(member.equals(victims.get(Fault.LOSE_DISK))));
    injected.add(faults);
  }

  /** Each fault has its own member. The first member is only ever paused. */
  private Map<Fault, MemberProcess> chooseVictims(Set<Fault> faults) {
    var victims = new EnumMap<Fault, MemberProcess>(Fault.class);
    for (Fault fault : faults) {
      var free = new ArrayList<>(members.subList(fault == Fault.PAUSE_LEADER ? 0 : 1, 3));
      free.removeAll(victims.values());
      victims.put(fault, oneOf(free));
    }
    return victims;
  }

  private MemberProcess chooseLeader(Map<Fault, MemberProcess> victims) {
    var candidates = new ArrayList<>(List.of(members.getFirst()));
    for (var victim : victims.entrySet()) {
      if (victim.getKey().hitsLeader()) {
        return victim.getValue();
      } else if (victim.getKey().corrupts()) {
        candidates.add(victim.getValue());
      }
    }
    return oneOf(candidates);
  }

  /** Returns the action that ends the fault, and adds what must hold after all have ended. */
  private Runnable begin(Fault fault, MemberProcess victim, List<Runnable> checks)
      throws IOException {
    if (fault.hitsLeader()) {
      cluster.makeLeader(victim); // the first fault of a pair may have caused an election
    }
    switch (fault) {
      case NARROW_LINK -> narrowLinks();
      case KILL_LEADER, KILL_FOLLOWER -> victim.kill();
      case PAUSE_LEADER, PAUSE_FOLLOWER -> victim.pause();
      case RESTART_LEADER -> EnduranceCluster.stop(victim);
      case LOSE_DISK -> {
        victim.kill();
        new PosixDisk().deleteTree(victim.spec().dataDir());
      }
      case CORRUPT_STORE, CORRUPT_WAL -> checks.add(corrupt(victim, fault == Fault.CORRUPT_WAL));
    }
    return switch (fault) {
      case NARROW_LINK -> cluster.links()::heal;
      case KILL_LEADER, KILL_FOLLOWER, RESTART_LEADER, LOSE_DISK -> victim::start;
      case PAUSE_LEADER, PAUSE_FOLLOWER -> victim::resume;
      case CORRUPT_STORE, CORRUPT_WAL -> () -> {};
    };
  }

  /** Narrows all links, so that an election does not end the fault. */
  private void narrowLinks() {
    var links = cluster.links();
    for (int link = 0; link < 9; link++) {
      links.throttle(link / 3, link % 3, NARROW_BYTES_PER_SECOND);
    }
    await("the leader's two links are full, and slow down the writes")
        .atMost(Clusters.PATIENCE)
        .until(
            () -> {
              long bytes = links.delayedBytes();
              long before = writes.getAsLong();
              Thread.sleep(Duration.ofSeconds(3));
              long bytesPerSecond = (links.delayedBytes() - bytes) / 3;
              long writesPerSecond = (writes.getAsLong() - before) / 3;
              report.accept(
                  "the links carry %d bytes and %d writes per second"
                      .formatted(bytesPerSecond, writesPerSecond));
              return bytesPerSecond >= 2 * NARROW_BYTES_PER_SECOND
                  && writesPerSecond < NARROW_BYTES_PER_SECOND / 1024;
            });
  }

  /** Returns when the running victim has noticed the corruption. The result awaits the repair. */
  private Runnable corrupt(MemberProcess victim, boolean inWal) {
    int from = victim.logText().length();
    var bits = new Random(random.nextLong());
    var damage = oneOf(List.of(FileDamage.BIT, FileDamage.GARBLED_SECTOR));
    await(victim.spec().name() + " notices the corruption")
        .atMost(Clusters.PATIENCE)
        .ignoreExceptionsMatching(
            e -> e instanceof NoSuchFileException || e instanceof UncheckedIOException)
        .until(
            () -> {
              // The member may delete or overwrite the corrupt bytes before it reads them.
              Path file = inWal ? newestSegment(victim) : anyTable(victim, bits);
              damage.apply(file, bits);
              report.accept("%s in %s".formatted(damage, cluster.data().relativize(file)));
              int at = victim.logText().length();
              // The second scrub has begun after the damage.
              await()
                  .atMost(Clusters.PATIENCE)
                  .until(
                      victim::logText,
                      log ->
                          log.indexOf(NOTICED, from) >= 0
                              || log.substring(at).split(CLEAN, -1).length > 2);
              return victim.logText().indexOf(NOTICED, from) >= 0;
            });
    return () -> {
      String repaired = inWal ? WAL_REPAIRED : STORE_REPAIRED;
      await(victim.spec().name() + " repairs itself, and then passes a scrub")
          .atMost(Clusters.PATIENCE)
          .until(
              () -> {
                String log = victim.logText().substring(from);
                return log.contains(repaired) && log.lastIndexOf(CLEAN) > log.lastIndexOf(repaired);
              });
      var expected = Pattern.compile(inWal ? repaired : repaired + "|" + STORE_ERRORS);
      cluster.excuse(
          victim, victim.logText().substring(from).lines().filter(expected.asPredicate()).toList());
    };
  }

  private static Path newestSegment(MemberProcess member) throws IOException {
    return Collections.max(RepairOracleTest.files(RepairOracleTest.wal(member), ".wal"));
  }

  private static Path anyTable(MemberProcess member, Random random) throws IOException {
    if (RepairOracleTest.tables(member).isEmpty()) {
      RepairOracleTest.flush(member);
    }
    var tables = RepairOracleTest.tables(member);
    return tables.get(random.nextInt(tables.size()));
  }

  private <T> T oneOf(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  /** Reports how often each fault was injected, and returns those that are missing. */
  List<String> count() {
    var missing = new ArrayList<String>();
    long pairs = injected.stream().filter(faults -> faults.size() > 1).count();
    report.accept("%d single faults, %d pairs".formatted(injected.size() - pairs, pairs));
    for (Fault fault : Fault.values()) {
      long alone = Collections.frequency(injected, Set.of(fault));
      long paired = injected.stream().filter(faults -> faults.contains(fault)).count() - alone;
      String line = "%s: %d alone, %d in a pair".formatted(fault, alone, paired);
      report.accept(line);
      if (alone == 0 || paired == 0) {
        missing.add("too few faults: " + line);
      }
    }
    return missing;
  }
}
