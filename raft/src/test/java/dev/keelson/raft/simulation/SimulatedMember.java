package dev.keelson.raft.simulation;

import dev.keelson.raft.Consensus;
import dev.keelson.raft.Effect;
import dev.keelson.raft.Entry;
import dev.keelson.raft.EntryType;
import dev.keelson.raft.HardState;
import dev.keelson.raft.InMemoryLog;
import dev.keelson.raft.Input;
import dev.keelson.raft.InvariantViolation;
import dev.keelson.raft.LogPosition;
import dev.keelson.raft.Message;
import dev.keelson.raft.RaftConfig;
import dev.keelson.raft.RaftStatus;
import dev.keelson.raft.RestoredState;
import dev.keelson.raft.SeededRandom;
import dev.keelson.raft.SnapshotDescriptor;
import dev.keelson.raft.membership.Configuration;
import dev.keelson.raft.membership.ConfigurationCodec;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/**
 * One member: a core, a log that is written asynchronously, and a state machine that may be ahead
 * of it. A crash keeps what was synced, and a part of what was being written.
 */
final class SimulatedMember {
  private final RaftConfig config;
  private final SimulatedCluster cluster;
  private final Consensus.Factory cores;
  private final SeededRandom random;

  // On disk.
  private final InMemoryLog disk = new InMemoryLog();
  private HardState diskHardState = HardState.INITIAL;
  private long flushedIndex;
  private long flushedTerm;
  private Configuration flushedConfiguration;

  // In memory; lost in a crash.
  private int life;
  private boolean up;
  private Consensus core;
  private InMemoryLog view;
  private final ArrayDeque<Effect.Append> writing = new ArrayDeque<>();
  private boolean syncPlanned;
  private final List<Effect.SendAfterDurable> held = new ArrayList<>();
  private final ArrayDeque<List<Entry>> applying = new ArrayDeque<>();
  private long appliedIndex;
  private Configuration appliedConfiguration;
  private long handedIndex;
  private long applierFreeAt;
  private long pausedUntil;

  // Counts faults, so that a test can require that there were any.
  private int crashes;
  private int installs;
  private int truncations;

  SimulatedMember(
      RaftConfig config,
      Configuration birth,
      SimulatedCluster cluster,
      Consensus.Factory cores,
      SeededRandom random) {
    this.config = config;
    this.flushedConfiguration = birth;
    this.appliedConfiguration = birth;
    this.cluster = cluster;
    this.cores = cores;
    this.random = random;
    this.view = disk.copy();
    this.core = newCore();
    this.up = true;
    planTick();
  }

  public long id() {
    return config.id();
  }

  boolean isUp() {
    return up;
  }

  RaftStatus status() {
    return core.status();
  }

  InMemoryLog view() {
    return view;
  }

  public InMemoryLog disk() {
    return disk;
  }

  HardState diskHardState() {
    return diskHardState;
  }

  int crashes() {
    return crashes;
  }

  int installs() {
    return installs;
  }

  int truncations() {
    return truncations;
  }

  private Consensus newCore() {
    var start = new LogPosition(flushedTerm, flushedIndex);
    var state =
        new RestoredState(
            diskHardState, new SnapshotDescriptor(start, flushedConfiguration), flushedIndex);
    appliedIndex = flushedIndex;
    appliedConfiguration = flushedConfiguration;
    handedIndex = flushedIndex;
    return cores.restore(config, state, view, random.split());
  }

  void start() {
    if (up) {
      return;
    }
    up = true;
    if (flushedIndex > disk.lastIndex() || disk.termAt(flushedIndex) != flushedTerm) {
      disk.resetTo(new LogPosition(flushedTerm, flushedIndex)); // the store was ahead of the log
    }
    view = disk.copy();
    core = newCore();
    planTick();
  }

  /** Stops the member. Any part of the present write may have reached the disk. */
  void crash() {
    if (!up) {
      return;
    }
    up = false;
    crashes++;
    life++;
    int survives = random.nextInt(writing.size() + 1);
    for (int i = 0; i < survives; i++) {
      toDisk(writing.removeFirst());
    }
    writing.clear();
    held.clear();
    applying.clear();
    syncPlanned = false;
    pausedUntil = 0;
  }

  /** Pauses the process until then; inputs wait. */
  void pauseUntil(long timeMicros) {
    pausedUntil = Math.max(pausedUntil, timeMicros);
  }

  private void planTick() {
    later(SimulatedCluster.TICK_MICROS, this::tick);
  }

  private void tick() {
    planTick();
    step(new Input.Tick());
  }

  /** Runs the action in this life of the process only, and not while it is paused. */
  private void later(long delayMicros, Runnable action) {
    int plannedIn = life;
    cluster.time().after(delayMicros, () -> runIn(plannedIn, action));
  }

  private void runIn(int plannedIn, Runnable action) {
    if (plannedIn != life || !up) {
      return;
    }
    if (cluster.time().nowMicros() < pausedUntil) {
      cluster.time().at(pausedUntil, () -> runIn(plannedIn, action));
    } else {
      action.run();
    }
  }

  /** Passes an input to the core, or keeps it while the process is paused. */
  void offer(Input input) {
    runIn(life, () -> step(input));
  }

  private void step(Input input) {
    var before = core.status();
    var served = new ArrayList<Effect.ServeRead>();
    try {
      for (var effect : core.step(input).effects()) {
        if (effect instanceof Effect.ServeRead read) {
          served.add(read);
        } else {
          perform(effect, before);
        }
      }
    } catch (InvariantViolation | IllegalArgumentException e) {
      throw new SafetyViolation("member " + id() + " broke at " + input, e);
    }
    cluster.checker().stepped(this, before, cluster.members());
    // These reads may see what this very step has committed.
    served.forEach(read -> cluster.checker().readServed(read.readId(), read.index()));
  }

  private void perform(Effect effect, RaftStatus before) {
    switch (effect) {
      case Effect.Append append -> {
        if (!append.entries().isEmpty()
            && append.entries().getFirst().index() <= view.lastIndex()) {
          truncations++;
        }
        view.append(append.entries());
        cluster.checker().appended(this, append.entries(), before.commitIndex());
        writing.addLast(append);
        planSync();
      }
      case Effect.Send(var message) -> release(message);
      case Effect.SendAfterDurable waiting -> held.add(waiting);
      case Effect.Apply(var entries) -> handToApplier(entries);
      case Effect.ServeRead _, Effect.FailRead _ -> {}
      case Effect.RejectProposals(var ids, _) ->
          ids.forEach(id -> cluster.checker().refused(SimulatedCluster.payload(id)));
      case Effect.ShipSnapshot(var peer, var atLeast) -> ship(peer, atLeast);
      case Effect.InstallSnapshot(var snapshot) ->
          later(cluster.syncMicros() * 3, () -> install(snapshot));
    }
  }

  private void release(Message message) {
    cluster.checker().released(this, message, cluster.member(message.to()));
    cluster.network().send(message);
  }

  private void planSync() {
    if (!syncPlanned) {
      syncPlanned = true;
      later(cluster.syncMicros(), this::sync);
    }
  }

  /** Group commit: makes some of the waiting appends durable at once. */
  private void sync() {
    syncPlanned = false;
    if (writing.isEmpty()) {
      return; // An installation already waited for the writer.
    }
    persist(1 + random.nextInt(writing.size()));
    if (!writing.isEmpty()) {
      planSync();
    }
  }

  private void persist(int count) {
    long sequence = 0;
    for (int i = 0; i < count; i++) {
      var append = writing.removeFirst();
      toDisk(append);
      sequence = append.sequence();
    }
    // Messages may be sent before or after the core learns that the append is durable.
    if (random.chance(0.5)) {
      releaseHeld(sequence);
      step(new Input.Persisted(sequence));
    } else {
      step(new Input.Persisted(sequence));
      releaseHeld(sequence);
    }
  }

  private void toDisk(Effect.Append append) {
    disk.append(append.entries());
    diskHardState = append.hardState();
  }

  private void releaseHeld(long sequence) {
    for (Iterator<Effect.SendAfterDurable> each = held.iterator(); each.hasNext(); ) {
      var waiting = each.next();
      if (waiting.sequence() <= sequence) {
        each.remove();
        release(waiting.message());
      }
    }
  }

  private void handToApplier(List<Entry> entries) {
    if (entries.getFirst().index() != handedIndex + 1) {
      throw new SafetyViolation(
          "I16 member " + id() + " applies " + entries.getFirst() + " after " + handedIndex);
    }
    handedIndex = entries.getLast().index();
    applierFreeAt = Math.max(applierFreeAt, cluster.time().nowMicros()) + random.nextInt(2_000);
    applying.addLast(entries);
    later(applierFreeAt - cluster.time().nowMicros(), this::apply);
  }

  private void apply() {
    if (applying.isEmpty()) {
      return; // A snapshot replaced the state machine meanwhile.
    }
    var entries = applying.removeFirst();
    long last = entries.getLast().index();
    for (var entry : entries) {
      cluster.checker().applies(this, entry);
      if (entry.type() == EntryType.CONFIGURATION) {
        appliedConfiguration = ConfigurationCodec.decode(entry.payload());
      }
    }
    appliedIndex = last;
    if (random.chance(0.2)) {
      flush();
    }
    long releasable = Math.min(flushedIndex, status().durableIndex());
    if (releasable - view.firstIndex() >= cluster.faults().snapshotEvery()) {
      view.compactTo(releasable);
      disk.compactTo(releasable);
    }
    step(new Input.Applied(last));
  }

  private void flush() {
    flushedIndex = appliedIndex;
    flushedTerm = view.termAt(appliedIndex);
    flushedConfiguration = appliedConfiguration;
  }

  private void ship(long peer, long atLeast) {
    if (atLeast > appliedIndex) {
      throw new SafetyViolation("snapshot to " + atLeast + ", applied is " + appliedIndex);
    }
    long term = status().term();
    later(
        cluster.network().delayMicros() * 3,
        () -> {
          // As in production: a member that does not lead any more ships nothing.
          if (status().isLeader() && status().term() == term) {
            transfer(peer, term);
          }
        });
  }

  /** A transfer takes longer than any message, perhaps longer than the leader's term. */
  private void transfer(long peer, long term) {
    var position = new LogPosition(view.termAt(appliedIndex), appliedIndex);
    var configuration = appliedConfiguration;
    later(
        cluster.network().delayMicros() * 10,
        () -> {
          boolean delivered =
              !cluster.network().isCut(id(), peer) && !random.chance(cluster.faults().loss());
          if (delivered) {
            cluster
                .member(peer)
                .offer(
                    new Input.Receive(
                        new Message.SnapshotArrived(
                            id(), peer, term, new SnapshotDescriptor(position, configuration))));
          }
          step(new Input.SnapshotShipped(peer, position.index(), delivered));
        });
  }

  private void install(SnapshotDescriptor snapshot) {
    if (!writing.isEmpty()) {
      persist(writing.size());
    }
    installs++;
    applying.clear();
    view.resetTo(snapshot.position());
    disk.resetTo(snapshot.position());
    appliedIndex = snapshot.position().index();
    appliedConfiguration = snapshot.configuration();
    flush();
    handedIndex = appliedIndex;
    step(new Input.SnapshotInstalled(snapshot));
  }

  @Override
  public String toString() {
    return status() + " first=" + view.firstIndex() + " up=" + up + " " + core.progress();
  }
}
