package dev.keelson.simulation;

import dev.keelson.machine.testing.FaultPlan;
import dev.keelson.machine.testing.ReadFaults;
import dev.keelson.machine.testing.SimulatedCrash;
import dev.keelson.machine.testing.SimulatedDisk;
import dev.keelson.machine.testing.Survival;
import dev.keelson.server.Machine;
import dev.keelson.server.MemberEnvironment;
import dev.keelson.server.MemberRuntime;
import dev.keelson.server.MemberStop;
import dev.keelson.server.MemberTuning;
import dev.keelson.server.RemovedException;
import dev.keelson.server.StartException;
import dev.keelson.server.admin.StoppedMember;
import dev.keelson.server.bootstrap.MemberEvents;
import dev.keelson.server.bootstrap.MemberLookup;
import dev.keelson.server.cluster.MemberTable;
import dev.keelson.server.cluster.Returning;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.server.datadir.StorageEnvironment;
import dev.keelson.server.maintenance.space.DiskSpace;
import dev.keelson.server.replication.transport.MemberQuery;
import dev.keelson.server.replication.transport.PeerFilter;
import dev.keelson.server.replication.transport.SnapshotFetch;
import dev.keelson.server.state.watch.WatchLimits;
import dev.keelson.storage.mvcc.engine.MemoryEngines;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** A member over all its restarts: its address, its disk, and the process that runs now, if any. */
public final class SimulatedMember {
  private static final long RESTART_NANOS = 20_000_000;
  private static final long REMOVED_STAYS_NANOS = 1_000_000_000;
  private static final int DISK_FAILED = 70;
  private static final int DATA_DAMAGED = 72;
  private static final double DRIFT = 0.01;

  private final World world;
  private final int number;
  private long id;
  private final String url;
  private final MemberTuning tuning;
  private final Set<SimulatedDisk> startedUnreachable = new HashSet<>();
  private SimulatedDisk disk;
  private final Chance chance;
  private final double clockRate;
  private ServerConfig config;
  private @Nullable MemberLife life;
  private boolean entered;
  private boolean troubled;
  private boolean retired;
  private boolean held;
  private long pausedUntil;
  private long mayStartAt;
  private long startedAt;
  private int lives;
  private long wallOffsetSeconds;
  private boolean takesAllWithIt;
  private boolean lies;
  private boolean liedAndLostPower;
  private boolean wiped;
  private boolean ignored;
  private boolean damaged;
  private boolean strayed;

  SimulatedMember(
      World world,
      int number,
      long id,
      String url,
      ServerConfig config,
      MemberTuning tuning,
      Chance chance) {
    this.world = world;
    this.number = number;
    this.id = id;
    this.url = url;
    this.config = config;
    this.tuning = tuning;
    this.chance = chance;
    this.disk = new SimulatedDisk(chance.nextLong());
    this.clockRate = 1 - DRIFT + 2 * DRIFT * chance.nextInt(1_001) / 1_000.0;
  }

  int actor() {
    return number + 1;
  }

  public long id() {
    return id;
  }

  public String name() {
    return "m" + number;
  }

  /** Its peer URL. */
  public String url() {
    return url;
  }

  /** Whole seconds on the timeline. */
  long virtualSeconds() {
    return world.timeline().now() / 1_000_000_000;
  }

  int number() {
    return number;
  }

  public SimulatedDisk disk() {
    return disk;
  }

  ServerConfig config() {
    return config;
  }

  MemberTuning tuning() {
    return tuning;
  }

  WatchLimits watchLimits() {
    return tuning.watch();
  }

  /** Whether it has ever run: from then on its own data directory says what it is. */
  boolean hasEntered() {
    return entered;
  }

  /** Whether it never starts again. */
  boolean isRetired() {
    return retired;
  }

  /** Starts a member that was added, with the operator's current list of members. */
  void join(ServerConfig told) {
    config = told;
    start();
  }

  /**
   * Its process, for clients; empty while it is down. A wiped founder that no peer could reach at
   * its start cannot know of its cluster, so no guarantee covers it as a client endpoint.
   */
  public Optional<MemberLife> life() {
    return process().filter(one -> !one.isImpostor() || !startedUnreachable.contains(disk));
  }

  /** Its process, for peers; empty while it is down. */
  Optional<MemberLife> process() {
    return life != null && life.isBegun() ? Optional.of(life) : Optional.empty();
  }

  long uptimeNanos() {
    return world.timeline().now() - startedAt;
  }

  boolean isPaused() {
    return pausedUntil > world.timeline().now();
  }

  long pausedUntil() {
    return pausedUntil;
  }

  void start() {
    if (life != null || retired || held || world.timeline().now() < mayStartAt) {
      return;
    }
    lives++;
    startedAt = world.timeline().now();
    if (config.initialCluster().members().size() == 1 && callers().isEmpty()) {
      startedUnreachable.add(disk);
    }
    disk.inject(world.planted().disk());
    var clock = new MemberClock(world.timeline(), chance.nextLong() >> 2, clockRate);
    var pace = new Pace(chance.split(), world.settings().speeds());
    var starting = new MemberLife(world, this, clock, pace);
    life = starting;
    try {
      starting.begin(open(starting));
    } catch (SimulatedCrash crash) {
      crashed();
      return;
    } catch (StartException e) {
      if (isCrash(e)) {
        crashed();
        return;
      }
      life = null;
      starting.end();
      refused(e);
      return;
    }
    entered = true;
    world.badStores().started(this);
    world.log("%s starts, life %d", name(), lives);
    if (liedAndLostPower || strayed) {
      // Any data may be lost, and nothing on the disk shows it.
      world.endBeyondThePromise(
          strayed ? "strayed writes that nobody could see" : "lies that nobody could see");
      return;
    }
    if (world.mishaps().areActive()) {
      world.mishaps().healing().started(starting);
    }
    world.monitor().started(starting);
    world.monitor().look(starting);
    world.planted().begins(world, starting);
  }

  /** A member keeps dialing the peers that it knows. */
  private List<String> callers() {
    return world.members().stream()
        .map(SimulatedMember::url)
        .filter(
            peer ->
                world.ask(this, peer).filter(known -> known.peerUrls().contains(url)).isPresent())
        .limit(1)
        .toList();
  }

  /** From now on a fault of the disk may stop the member. */
  void troubleDisk(FaultPlan plan) {
    troubled = true;
    disk.inject(plan);
  }

  /** Ends the faults of the disk; the member may still stop because of an earlier one. */
  void healDisk() {
    disk.inject(world.planted().disk());
  }

  /** Injects faults into the disk's reads; a restart ends them. */
  void troubleReads(ReadFaults faults) {
    troubled = true;
    disk.injectReads(faults);
  }

  /**
   * The disk's content is no longer what was written: the member may stop, but never answer
   * wrongly.
   */
  void isDamaged(String how) {
    damaged = true;
    world.count(how);
    world.log("%s: %s", name(), how);
  }

  /**
   * A write to the log went to the wrong offset: it counts as damage, and as a write that was lost.
   */
  void wroteAstray() {
    strayed = true;
    isDamaged("writes that went astray");
  }

  boolean isDamaged() {
    return damaged;
  }

  /** Whether its disk has lost what it had called synced: then the member may stay down. */
  boolean hasBeenLiedTo() {
    return liedAndLostPower;
  }

  /** Whether its disk has lied, and no start after a power loss has succeeded since. */
  boolean mayRefuseToStart() {
    return lies && (!liedAndLostPower || life().isEmpty());
  }

  /** Whether the member may stop for this cause: its disk was faulty, and the exit code says so. */
  boolean mayStopFor(String worker, Throwable cause) {
    int code = new MemberStop.Failed(worker, cause).exitCode();
    return (troubled || damaged || world.badStores().mayWait(this))
        && (code == DISK_FAILED || code == DATA_DAMAGED);
  }

  /** The member reports that its disk fails: it stops, and is restarted soon. */
  void stopOverItsDisk() {
    world.count("members that stopped over their disk");
    kill(RESTART_NANOS);
  }

  /**
   * A removed member stays down; one that was just added may be refused for now, and tries again.
   */
  private void refused(StartException e) {
    if (world.mishaps().areActive() && world.mishaps().healing().restarts(this, e)) {
      return;
    }
    if (e instanceof RemovedException && world.monitor().configurations().isRemoved(id)) {
      world.count("starts refused after a removal");
      retire();
    } else if (world.badStores().mayWait(this) && !damaged) {
      world.count("starts that waited for a repair");
      kill(25 * RESTART_NANOS);
    } else if (wiped) {
      world.count("starts refused on a wiped disk");
      retire();
    } else if (liedAndLostPower) {
      world.count("starts refused after the disk had lied");
      retire();
    } else if (damaged && e.exitCode() == DATA_DAMAGED) {
      world.count("starts refused over damage");
      retire();
      if (!world.canDecideWithout(this)) {
        world.endBeyondThePromise("clusters that halted safely over damage");
      }
    } else if (troubled && (e.exitCode() == DATA_DAMAGED || mayStopFor("start", e))) {
      stopOverItsDisk();
    } else if (!entered && !joins() && world.backups().rule().isPresent() && e.exitCode() == 1) {
      world.count("first starts refused because of backups");
      kill(10 * RESTART_NANOS);
    } else if (joins() && !entered) {
      world.count("starts refused before the first");
      world.log("%s may not start yet: %s", name(), String.valueOf(e.getMessage()));
    } else {
      throw new SimulationFailure("restart", name() + " failed to start: " + e.getMessage(), e);
    }
  }

  private boolean joins() {
    return config.initialCluster().state() == ServerConfig.InitialCluster.State.EXISTING;
  }

  private static boolean isCrash(Throwable thrown) {
    for (var part = thrown; part != null; part = part.getCause()) {
      if (part instanceof SimulatedCrash) {
        return true;
      }
    }
    return false;
  }

  private MemberRuntime open(MemberLife starting) throws StartException {
    var transport = new SimulatedTransport(world, starting);
    starting.plan(0, transport::dial);
    return MemberRuntime.open(
        config,
        new MemberEnvironment(
            machine(starting),
            world.planted().consensus(this),
            new Lookup(),
            (identity, table) -> {
              long formerId = id;
              id = identity.memberId();
              var mishaps = world.mishaps();
              starting.enters(
                  transport, mishaps.areActive() && mishaps.healing().isImpostor(this, identity));
              world.entered(this, formerId);
              return transport;
            },
            new MemberEvents() {
              @Override
              public void memberFailed(String worker, Throwable cause) {
                starting.failed(worker, cause);
              }

              @Override
              public void memberRemoved() {
                starting.expelled(new MemberStop.Removed(), REMOVED_STAYS_NANOS);
              }

              @Override
              public void memberExpelled(MemberStop how) {
                starting.expelled(how, 0);
              }
            }));
  }

  private Machine machine(MemberLife starting) {
    LongSupplier epochSeconds = () -> world.wallSeconds() + wallOffsetSeconds;
    return new Machine(
        tuning,
        starting.clock(),
        epochSeconds,
        () -> epochSeconds.getAsLong() * 1_000,
        chance.split(),
        new SimulatedWorkers(starting),
        world.backups().mountOn(disk),
        world.planted().engines(this, world.badStores().on(this, new MemoryEngines(disk))),
        space(),
        PeerFilter.OPEN);
  }

  /** The disk stopped the machine in the middle of an operation. */
  void crashed() {
    world.count("crashes inside a disk operation");
    boolean all = takesAllWithIt;
    powerLoss(chance.oneOf(List.of(Survival.values())), RESTART_NANOS);
    if (all) {
      world.count("crashes of all inside a disk operation");
      for (var member : world.members()) {
        if (member != this) {
          member.powerLoss(member.chance.oneOf(List.of(Survival.values())), RESTART_NANOS);
        }
      }
    }
  }

  /** When this fault stops the member, all others lose power too. */
  void crashWithAll(FaultPlan plan) {
    takesAllWithIt = true;
    disk.inject(plan);
  }

  /**
   * From now on syncs do nothing; later the power fails, and what they reported as durable is lost.
   */
  void lie(long nanos) {
    lies = true;
    world.log("%s has a disk that lies", name());
    disk.inject(
        (number, operation, path) ->
            operation == FaultPlan.Operation.SYNC
                ? FaultPlan.Verdict.LOSE
                : FaultPlan.Verdict.PROCEED);
    world.timeline().plan(nanos, actor(), () -> powerLoss(Survival.NOTHING, RESTART_NANOS));
  }

  /**
   * Replaces the disk by an empty one; the member starts with its first flags.
   *
   * @param isKnownToAll otherwise a leader that has never met the member may accept the new disk
   */
  void wipe(long downNanos, boolean isKnownToAll) {
    wiped = true;
    ignored = isKnownToAll;
    down("loses its disk", downNanos);
    if (!ignored) {
      world.monitor().rolledBack(id);
    }
    disk.replace();
  }

  /** Stops the member until {@link #restartOn}. */
  void hold() {
    held = true;
    kill(0);
  }

  /** Restarts the member with its flags, on this disk. */
  void restartOn(SimulatedDisk other, long downNanos) {
    held = false;
    kill(downNanos);
    disk = other;
  }

  /** Its data, while it is down. */
  StoppedMember data() throws IOException {
    disk.inject(world.planted().disk());
    var engines = world.planted().engines(this, new MemoryEngines(disk));
    var place = config.identity();
    return StoppedMember.open(
        new StorageEnvironment(disk, engines, chance.split()), place.dataDir(), place.walDir());
  }

  /** Whether its disk is not the one that its peers know. */
  boolean isWiped() {
    return wiped;
  }

  /** Whether it was wiped, and all its peers refuse it. */
  boolean isIgnored() {
    return ignored;
  }

  /** The wall clock jumps, and is set right after a while. */
  void setWallClock(long seconds, long nanos) {
    wallOffsetSeconds += seconds;
    world.timeline().plan(nanos, actor(), () -> wallOffsetSeconds -= seconds);
  }

  /** Ends the process; the member restarts after a while. */
  void powerLoss(Survival survival, long downNanos) {
    disk.powerLoss(survival);
    liedAndLostPower = liedAndLostPower || lies;
    down("lost power, keeps " + survival, downNanos);
  }

  public void kill(long downNanos) {
    disk.killProcess();
    down("was killed", downNanos);
  }

  private void down(String how, long downNanos) {
    troubled = false;
    takesAllWithIt = false;
    world.log("%s %s", name(), how);
    if (life != null) {
      var ended = life;
      life = null;
      ended.end();
      world.monitor().ended(this);
    }
    mayStartAt = world.timeline().now() + downNanos;
    world.timeline().plan(downNanos, actor(), this::start);
  }

  /** Keeps the member down from now on. */
  public void retire() {
    retired = true;
    if (life != null) {
      kill(0);
    }
  }

  public void pause(long nanos) {
    pausedUntil = Math.max(pausedUntil, world.timeline().now() + nanos);
  }

  public void resume() {
    pausedUntil = 0;
  }

  /** Restarts the member soon if it is down. */
  public void rouse() {
    mayStartAt = 0;
    start();
  }

  /** Asks the other members, without a delay. */
  private final class Lookup implements MemberLookup {
    @Override
    public Optional<MemberTable> ask(String peerUrl, Duration timeout) {
      return world.ask(SimulatedMember.this, peerUrl);
    }

    @Override
    public Optional<MemberQuery.Answer> askHealth(String peerUrl, Duration timeout) {
      return world.askHealth(SimulatedMember.this, peerUrl);
    }

    @Override
    public void fetch(SnapshotFetch fetch, long peer, String peerUrl) throws IOException {
      world.badStores().fetch(fetch, world.lifeAt(SimulatedMember.this, peerUrl));
    }

    @Override
    public List<String> awaitCaller(ServerConfig flags, long clusterId, Duration timeout) {
      var callers = callers();
      callers.forEach(_ -> world.count("founders that a peer called during their start"));
      return callers;
    }

    @Override
    public Optional<MemberQuery.Answer> ask(String peerUrl, Returning returning, Duration timeout) {
      return world.ask(SimulatedMember.this, peerUrl, returning);
    }
  }

  DiskSpace space() {
    return () -> List.of(world.lowDisks().volumeOf(this));
  }
}
