package dev.keelson.simulation;

import static java.util.Objects.requireNonNull;

import dev.keelson.api.etcdserverpb.LeaseGrpc;
import dev.keelson.api.etcdserverpb.WatchGrpc;
import dev.keelson.api.peer.Ping;
import dev.keelson.machine.testing.SimulatedCrash;
import dev.keelson.machine.work.Worker;
import dev.keelson.raft.RaftStatus;
import dev.keelson.server.MemberRuntime;
import dev.keelson.server.MemberStop;
import dev.keelson.server.api.call.CallMeasures;
import dev.keelson.server.api.call.StreamHandler;
import dev.keelson.server.api.http.HealthMeasures;
import dev.keelson.server.api.service.ClientServices;
import dev.keelson.server.api.service.Monitoring;
import dev.keelson.server.bootstrap.PeerDataWatch;
import dev.keelson.server.maintenance.space.SpaceReclaimer;
import dev.keelson.server.maintenance.usage.SpaceScan;
import dev.keelson.server.replication.ClusterVersionUpdater;
import dev.keelson.server.replication.replica.MemberFailure;
import dev.keelson.server.replication.snapshot.IncomingSnapshots;
import dev.keelson.server.replication.transport.PeerListener;
import dev.keelson.storage.wal.WalWriter;
import io.grpc.MethodDescriptor;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One run of a member's process, from its start to its crash. All its events pass through here:
 * they are dropped once the process has ended, delayed while it is paused, and followed by a check
 * of the invariants.
 */
public final class MemberLife {

  private final World world;
  private final SimulatedMember member;
  private final MemberClock clock;
  private final Pace pace;
  private final List<Runnable> atEnd = new ArrayList<>();
  private final Map<String, Long> stalledUntil = new HashMap<>();
  private final Map<String, Worker> workers = new HashMap<>();
  private @Nullable MemberRuntime core;
  private @Nullable PeerListener router;
  private @Nullable ClientServices services;
  private @Nullable MemberCalls calls;
  private @Nullable MemberFailure failure;
  private @Nullable SimulatedTransfer heard;
  private Ping pong = Ping.getDefaultInstance();
  private @Nullable SimulatedTransport transport;
  private long id;
  private boolean impostor;
  private boolean refused;
  private boolean suspended;
  private boolean stopping;
  private boolean over;

  MemberLife(World world, SimulatedMember member, MemberClock clock, Pace pace) {
    this.world = world;
    this.member = member;
    this.id = member.id();
    this.clock = clock;
    this.pace = pace;
  }

  void begin(MemberRuntime opened) {
    core = opened;
    router = opened.router();
    var monitoring = new Monitoring(new CallMeasures(), new HealthMeasures(), exchange -> {});
    var parts = world.planted().parts(this, opened.services(monitoring));
    failure = parts.failure();
    calls = new MemberCalls(world, this, parts);
    services = new ClientServices(parts, member.config().limits(), calls.budget());
    opened.publish(() -> {});
    opened.startTasks();
  }

  /** Whether this process starts the worker; see {@link Settings.Tasks}. */
  boolean starts(String worker) {
    boolean all = world.settings().tasks().all() != 0;
    boolean starts =
        switch (worker) {
          case "keelson-disk" -> all || world.lowDisks().areWatched();
          case "keelson-quota" -> all || world.quotas().isActive();
          case ClusterVersionUpdater.WORKER -> world.upgrades().runsVersionTask(member, all);
          case PeerDataWatch.WORKER,
              SpaceReclaimer.WORKER,
              SpaceScan.WORKER,
              WalWriter.END_WORKER ->
              all;
          default -> true;
        };
    if (starts) {
      world.startedWorkers().add(worker);
    }
    return starts;
  }

  /** The process has read or chosen its id, which a later process of the machine may not have. */
  void enters(SimulatedTransport opened, boolean isImpostor) {
    id = member.id();
    transport = opened;
    impostor = isImpostor;
  }

  long id() {
    return id;
  }

  /** Whether it runs under a name or an id whose data it does not have, in a run with mishaps. */
  boolean isImpostor() {
    return impostor;
  }

  /** Whether peers must refuse it: it need not keep the promises made under its id. */
  boolean isWiped() {
    return impostor || member.isIgnored();
  }

  /** A peer refuses it permanently. */
  void refusedBy(MemberLife peer, boolean replaced, String detail) {
    refused = true;
    router().onExpelled(peer.id(), List.of(peer.member().url()), replaced, detail);
  }

  /** Dials a peer that its table does not list. */
  void callBack(long peer) {
    if (transport != null) {
      transport.dial(peer);
    }
  }

  int actor() {
    return member.actor();
  }

  SimulatedMember member() {
    return member;
  }

  MemberClock clock() {
    return clock;
  }

  Pace pace() {
    return pace;
  }

  public MemberRuntime core() {
    if (core == null) {
      throw new IllegalStateException("not begun");
    }
    return core;
  }

  RaftStatus status() {
    return core().replica().status();
  }

  /** Reports a failed read of the store, as a call does. */
  void readFailed(Throwable cause) {
    requireNonNull(failure).callFailed(cause);
  }

  boolean hasBadBlock() {
    return world.badStores().has(member);
  }

  boolean isBegun() {
    return core != null;
  }

  PeerListener router() {
    if (router == null) {
      throw new IllegalStateException("not begun");
    }
    return router;
  }

  MemberCalls calls() {
    return requireNonNull(calls);
  }

  public ClientServices services() {
    if (services == null) {
      throw new IllegalStateException("not begun");
    }
    return services;
  }

  /** The handler of a streaming method, altered by the planted bug. */
  @SuppressWarnings("unchecked") // each has the types of its method
  <Q, R> StreamHandler<Q, R> stream(MethodDescriptor<Q, R> method) {
    var handler =
        switch (method.getFullMethodName()) {
          case "etcdserverpb.Watch/Watch" ->
              world.planted().watch(this, services().stream(WatchGrpc.getWatchMethod()));
          case "etcdserverpb.Lease/LeaseKeepAlive" ->
              world.planted().keepAlive(services().stream(LeaseGrpc.getLeaseKeepAliveMethod()));
          default -> services().stream(method);
        };
    return (StreamHandler<Q, R>) handler;
  }

  IncomingSnapshots incoming() {
    return core().incoming();
  }

  /** From now on the chunks of this transfer are accepted, and those of earlier ones are not. */
  void hear(SimulatedTransfer shipment) {
    heard = shipment;
  }

  boolean hears(SimulatedTransfer shipment) {
    return heard == shipment;
  }

  long now() {
    return world.timeline().now();
  }

  long globalNanos(long ownNanos) {
    return clock.globalNanos(ownNanos);
  }

  boolean isOver() {
    return over;
  }

  /** What it tells its peers of itself. */
  Ping pong() {
    return pong;
  }

  void report(Ping now) {
    pong = now;
  }

  void count(String what) {
    world.count(what);
  }

  /** Whether no peer can connect. */
  boolean isSuspended() {
    return suspended;
  }

  void suspendReplication(boolean now) {
    if (now && !suspended) {
      world.count("members that suspended replication");
      world.liveness().leaves(this, "suspended replication");
    }
    suspended = now;
  }

  /** Plans an event of this process. */
  Timeline.Event plan(long delayNanos, Runnable action) {
    return world.timeline().plan(delayNanos, actor(), () -> enter(action));
  }

  /** Runs the action now, after the pause, or never. */
  void enter(Runnable action) {
    if (over) {
      return;
    }
    long paused = member.pausedUntil() - now();
    if (paused > 0) {
      world.timeline().plan(paused, actor(), () -> enter(action));
      return;
    }
    try {
      action.run();
    } catch (SimulatedCrash crash) {
      world.monitor().torn(this);
      member.crashed();
      return;
    }
    if (!over && core != null) {
      look();
    }
  }

  private void look() {
    try {
      if (world.settings().tasks().retentionNanos() > 0 && !isWiped()) {
        world.chronicle().mayCompact(core().store().current().compactRevision());
      }
      world.monitor().unnoticed(() -> world.quotas().look(this));
      world.monitor().look(this);
      world.upgrades().look(this);
      if (world.mishaps().areActive()) {
        world.mishaps().healing().look(this);
      }
    } catch (UncheckedIOException e) {
      // The member finds damage in its log itself, with its next read.
      failed("keelson-replica", e);
    }
  }

  void register(String name, Worker worker) {
    workers.put(name, worker);
  }

  /** Runs a round of this worker within the current event, unless it is stalled. */
  void runNow(String worker) {
    if (stalledFor(worker) <= 0) {
      var _ = requireNonNull(workers.get(worker)).awaitRound();
    }
  }

  /** Keeps one worker from running for a while. */
  public void stall(String worker, long nanos) {
    stalledUntil.merge(worker, now() + nanos, Math::max);
  }

  /** How long the worker may not run yet; 0 or less if it may. */
  long stalledFor(String worker) {
    return stalledUntil.getOrDefault(worker, 0L) - now();
  }

  /** Lets all workers run again. */
  public void endStalls() {
    stalledUntil.clear();
  }

  void roundDone(String worker) {
    world.monitor().roundDone(this, worker);
  }

  /** Runs when this process ends, for clients and transfers that wait for it. */
  void whenOver(Runnable action) {
    atEnd.add(action);
  }

  /** Whether the process has ended: any failure after that comes from the crash. */
  boolean isOver(Throwable cause) {
    if (cause instanceof SimulationFailure failure) {
      throw failure;
    }
    for (var part = cause; part != null; part = part.getCause()) {
      if (part instanceof SimulatedCrash crash) {
        throw crash;
      }
    }
    return over;
  }

  void end() {
    over = true;
    atEnd.forEach(Runnable::run);
    atEnd.clear();
  }

  /** A worker of the member has failed. Only a failing disk may be the reason. */
  void failed(String worker, Throwable cause) {
    if (over || stopping) {
      return;
    }
    if (member.mayStopFor(worker, cause)) {

      stopping = true;
      // Its last round may have synced before it failed.
      world.monitor().torn(this);
      world.log("%s: %s failed: %s", member.name(), worker, cause);
      plan(pace.beforeCall(), member::stopOverItsDisk);
    } else {
      throw new SimulationFailure("no-failure", member.name() + ": " + worker + " failed", cause);
    }
  }

  /**
   * The member learns from its peers that it was removed or replaced: true only if it was removed
   * or its disk was wiped.
   */
  void expelled(MemberStop how, long stayNanos) {
    if (over) {
      return;
    }
    if (world.mishaps().areActive()) {
      world.mishaps().healing().stopped(this, how);
      return;
    }
    boolean isTrue =
        switch (how) {
          case MemberStop.Removed() -> world.monitor().configurations().isRemoved(member.id());
          // A wiped member that only notices missing entries was trusted by its peers (MB-id).
          case MemberStop.Replaced _ -> member.isWiped() && refused;
          case MemberStop.Closed(), MemberStop.Failed _, MemberStop.OtherData _ -> false;
        };
    if (!isTrue) {
      throw new SimulationFailure("I12", member.name() + " was expelled: " + how);
    }
    world.count(
        member.isWiped()
            ? "wiped members that their peers refused"
            : "members that stopped since they were removed");
    plan(stayNanos, member::retire);
  }
}
