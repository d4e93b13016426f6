package dev.keelson.simulation;

import java.util.EnumMap;
import java.util.Map;

/**
 * What a seed draws before anything else: sizes, thresholds, speeds, and which kinds of faults
 * occur at all. Tiny limits make rare paths common.
 */
public record Settings(
    int voters,
    Sizes sizes,
    Speeds speeds,
    Map<Fault.Kind, Double> faultsPerSecond,
    Load load,
    Tasks tasks,
    long horizonNanos) {

  /**
   * The background tasks of the members. 0 turns one off.
   *
   * @param all 1 to start every task, as a server does. With 0 a task starts only if the faults or
   *     the load need it, so that runs saved without this setting keep their schedules
   * @param retentionNanos of automatic compaction
   * @param clientMemoryBytes a small budget, with its timer and a {@link GreedyClient}
   * @param lockers the number of {@link LockClient}s
   * @param lastingFaults {@link #FAULTY_MINORITY} or {@link #FAULT_PAIR}
   */
  public record Tasks(
      int all,
      int backupSeconds,
      int scrubSeconds,
      long retentionNanos,
      long clientMemoryBytes,
      int lockers,
      int lastingFaults) {
    public static final Tasks ONLY_NEEDED = new Tasks(0, 0, 0, 0, 0);

    /** The members outside the healthy majority keep running, with faults, as it recovers. */
    static final int FAULTY_MINORITY = 1;

    /** Two faults strike the cluster after it has recovered. */
    static final int FAULT_PAIR = 2;

    public Tasks(
        int all, int backupSeconds, int scrubSeconds, long retentionNanos, long clientMemoryBytes) {
      this(all, backupSeconds, scrubSeconds, retentionNanos, clientMemoryBytes, 0, 0);
    }

    Tasks with(int lockClients, int faults) {
      return new Tasks(
          all, backupSeconds, scrubSeconds, retentionNanos, clientMemoryBytes, lockClients, faults);
    }

    private static Tasks draw(Chance chance) {
      return new Tasks(
          1,
          chance.happens(0.4) ? chance.between(3, 20) : 0,
          chance.happens(0.3) ? chance.between(3, 20) : 0,
          chance.happens(0.3) ? chance.magnitude(500_000_000, 10_000_000_000L) : 0,
          0,
          chance.happens(0.25) ? chance.between(2, 4) : 0,
          chance.nextInt(3));
    }
  }

  /**
   * Limits of the members.
   *
   * @param snapshotCount applied entries between flushes
   * @param catchupEntries kept behind a flush for followers that lag
   */
  public record Sizes(
      int segmentBytes,
      int allocationBytes,
      long walTailBytes,
      long snapshotCount,
      long catchupEntries,
      int watchStreamDeliveries,
      int scanRevisions,
      int scanChanges,
      int compactionBatch) {}

  /** Mean delays, nanoseconds. */
  public record Speeds(
      long networkNanos, long syncNanos, long threadNanos, double drop, double twice) {}

  /**
   * The clients and their requests.
   *
   * @param changeNanos between changes of the members; 0 if there are none
   * @param patienceNanos mean timeout of clients; 0 for that of real clients
   * @param quotaBytes of each member; 0 for no quota
   * @param authNanos between changes of users' permissions; 0 if there are no users
   * @param leaseSeconds TTL of leases whose remaining time is recorded every second; 0 for short
   *     ones without records
   * @param accounts of a bank; 0 if there is none
   * @param tenants clients that write under quotas by prefix and change them
   */
  public record Load(
      int keys,
      int writers,
      int watchers,
      int leaseHolders,
      long thinkNanos,
      double compactions,
      long changeNanos,
      long patienceNanos,
      long quotaBytes,
      long authNanos,
      int leaseSeconds,
      int accounts,
      int tenants) {
    private static final int SHORT_LEASE_SECONDS = 3;

    boolean leasesAreRecorded() {
      return leaseSeconds > 0;
    }

    int ttlSeconds() {
      return leasesAreRecorded() ? leaseSeconds : SHORT_LEASE_SECONDS;
    }

    Load withClients(int writing, int watching, int holding) {
      return new Load(
          keys,
          writing,
          watching,
          holding,
          thinkNanos,
          compactions,
          changeNanos,
          patienceNanos,
          quotaBytes,
          authNanos,
          leaseSeconds,
          accounts,
          tenants);
    }

    Load withThought(long nanos, int of, double compacting) {
      return new Load(
          of,
          writers,
          watchers,
          leaseHolders,
          nanos,
          compacting,
          changeNanos,
          patienceNanos,
          quotaBytes,
          authNanos,
          leaseSeconds,
          accounts,
          tenants);
    }

    /** Keeps only these of the optional loads; 0 turns one off. */
    Load withOnly(long changes, long patience, long quota, long auth) {
      return with(changes, patience, quota, auth, leaseSeconds, accounts);
    }

    Load withLeases(int seconds) {
      return with(changeNanos, patienceNanos, quotaBytes, authNanos, seconds, accounts);
    }

    Load withBank(int of) {
      return with(changeNanos, patienceNanos, quotaBytes, authNanos, leaseSeconds, of);
    }

    private Load with(long changes, long patience, long quota, long auth, int seconds, int bank) {
      return new Load(
          keys,
          writers,
          watchers,
          leaseHolders,
          thinkNanos,
          compactions,
          changes,
          patience,
          quota,
          auth,
          seconds,
          bank,
          0);
    }

    /** Call this last: the methods for the other optional loads remove the tenants. */
    Load withTenants(int count) {
      return new Load(
          keys,
          writers,
          watchers,
          leaseHolders,
          thinkNanos,
          compactions,
          changeNanos,
          patienceNanos,
          quotaBytes,
          authNanos,
          leaseSeconds,
          accounts,
          count);
    }
  }

  Settings with(Load other) {
    return new Settings(voters, sizes, speeds, faultsPerSecond, other, tasks, horizonNanos);
  }

  Settings with(Speeds other) {
    return new Settings(voters, sizes, other, faultsPerSecond, load, tasks, horizonNanos);
  }

  Settings with(Sizes other) {
    return new Settings(voters, other, speeds, faultsPerSecond, load, tasks, horizonNanos);
  }

  Settings with(Tasks other) {
    return new Settings(voters, sizes, speeds, faultsPerSecond, load, other, horizonNanos);
  }

  Settings withVoters(int count) {
    return new Settings(count, sizes, speeds, faultsPerSecond, load, tasks, horizonNanos);
  }

  static Settings draw(Chance chance, long horizonNanos) {
    int[] clusterSizes = {1, 3, 3, 3, 3, 5, 5, 2, 4, 7};
    var faults = new EnumMap<Fault.Kind, Double>(Fault.Kind.class);
    for (var kind : Fault.Kind.FIRST) {
      if (chance.happens(0.5)) {
        faults.put(kind, chance.between(2, 40) / 100.0);
      }
    }
    var sizes = drawSizes(chance);
    boolean lossy = chance.happens(0.5);
    var speeds =
        new Speeds(
            chance.magnitude(50_000, 30_000_000),
            chance.magnitude(50_000, 30_000_000),
            chance.magnitude(2_000, 2_000_000),
            lossy ? chance.between(0, 300) / 1_000.0 : 0,
            lossy ? chance.between(0, 500) / 1_000.0 : 0);
    var load =
        new Load(
            chance.between(1, 30),
            chance.between(1, 6),
            chance.between(0, 5),
            chance.between(0, 3),
            chance.magnitude(1_000_000, 300_000_000),
            chance.happens(0.5) ? chance.between(1, 10) / 100.0 : 0,
            chance.happens(0.5) ? chance.magnitude(30_000_000, 2_000_000_000) : 0,
            0,
            0,
            0,
            0,
            0,
            0);
    int voters = clusterSizes[chance.nextInt(clusterSizes.length)];
    // Drawn last, so that the earlier draws of a seed stay the same.
    if (chance.happens(0.5)) {
      faults.put(Fault.Kind.DISK_ERROR, chance.between(2, 40) / 100.0);
    }
    for (var kind : Fault.Kind.LATER) {
      if (chance.happens(0.2)) {
        faults.put(kind, chance.between(2, 40) / 100.0);
      }
    }
    var all =
        load.withOnly(
                load.changeNanos(),
                chance.happens(0.2) ? chance.magnitude(1_000_000, 3_000_000_000L) : 0,
                chance.happens(0.2) ? chance.magnitude(30_000, 300_000) : 0,
                chance.happens(0.2) ? chance.magnitude(100_000_000, 3_000_000_000L) : 0)
            .withLeases(chance.happens(0.3) ? chance.between(3, 12) : 0)
            .withBank(chance.happens(0.4) ? chance.between(2, 8) : 0);
    for (var kind : Fault.Kind.LAST) {
      if (chance.happens(0.2)) {
        faults.put(kind, chance.between(2, 40) / 100.0);
      }
    }
    if (all.changeNanos() == 0 && voters != 2 && chance.happens(0.3)) {
      drawMishaps(chance, voters, faults);
    }
    // Members of the oldest version have no quotas.
    boolean hasTenants = !faults.containsKey(Fault.Kind.EXCHANGE) && chance.happens(0.05);
    var tasks = Tasks.draw(chance);
    drawLowDisks(chance, all, faults);
    addDerivedFaults(faults);
    return new Settings(
        voters, sizes, speeds, faults, all.withTenants(hasTenants ? 2 : 0), tasks, horizonNanos);
  }

  /** These have no draws of their own, which would change all later draws. */
  private static void addDerivedFaults(Map<Fault.Kind, Double> faults) {
    if (faults.containsKey(Fault.Kind.GARBLE) || faults.containsKey(Fault.Kind.BRIDGE)) {
      faults.put(Fault.Kind.BAD_STORE, 0.15);
    }
    if (faults.containsKey(Fault.Kind.CLOG) && faults.containsKey(Fault.Kind.TRANSFER)) {
      faults.put(Fault.Kind.NARROW, 0.3);
    }
  }

  /** I28 needs a fixed set of voters, and no other reason for NOSPACE. */
  private static void drawLowDisks(Chance chance, Load load, Map<Fault.Kind, Double> faults) {
    if (load.changeNanos() == 0
        && load.quotaBytes() == 0
        && Fault.Kind.MISHAPS.stream().noneMatch(faults::containsKey)
        && chance.happens(0.5)) {
      faults.put(Fault.Kind.NEARLY_FULL_DISK, chance.between(3, 15) / 100.0);
    }
  }

  private static void drawMishaps(Chance chance, int voters, Map<Fault.Kind, Double> faults) {
    for (var kind : Fault.Kind.MISHAPS) {
      if (kind != Fault.Kind.GROW && kind != Fault.Kind.CORRUPT_WAL_END && chance.happens(0.5)) {
        faults.put(kind, chance.between(3, 12) / 100.0);
      }
    }
    // Without a draw of its own, which would change all later draws.
    if (!faults.containsKey(Fault.Kind.TWIN)) {
      faults.put(Fault.Kind.CORRUPT_WAL_END, 0.05);
    }
    if (voters == 1) {
      faults.put(Fault.Kind.GROW, 0.5);
    }
  }

  private static Sizes drawSizes(Chance chance) {
    return new Sizes(
        chance.happens(0.5) ? 4 << 10 : 1 << chance.between(12, 18),
        512 << chance.between(0, 3),
        chance.magnitude(1, 100_000),
        chance.magnitude(1, 1_000),
        chance.magnitude(1, 1_000),
        chance.between(1, 64),
        chance.between(1, 50),
        chance.between(1, 200),
        chance.between(1, 50));
  }
}
