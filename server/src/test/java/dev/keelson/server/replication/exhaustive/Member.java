package dev.keelson.server.replication.exhaustive;

import dev.keelson.raft.EntryType;
import dev.keelson.raft.Message;
import dev.keelson.raft.RaftStatus;
import dev.keelson.raft.search.Broken;
import dev.keelson.server.state.apply.WalLead;
import java.util.HashSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One member across its restarts: a {@link Node} with a WAL, a store, links and clients. */
final class Member {
  /** More rounds than this in one event mean that the loop never rests. */
  private static final int MAX_ROUNDS = 100;

  final long id;
  final ModelWal wal = new ModelWal(this);
  final ModelStore store = new ModelStore(this);
  final Links links = new Links(this);
  final Clients clients = new Clients(this);
  final History history = new History();
  final Scope scope;

  private final Mutant mutant;
  private final Consumer<Departure> reached;
  private final Set<Message> readRequests = new HashSet<>();
  private boolean appliesSeparately;
  private long spent;
  private boolean hasStartedOnPeersStore;

  /** Null while the member is down, because it cannot open its store. */
  private @Nullable Node node;

  Member(long id, Scope scope, Mutant mutant, Consumer<Departure> reached) {
    this.id = id;
    this.scope = scope;
    this.mutant = mutant;
    this.reached = reached;
    this.node = new Node(this, mutant.cores, 0);
  }

  /** Ends the preparation. Only later events count toward the scope. */
  void enterScope() {
    appliesSeparately = scope.appliesSeparately();
    spent = 0;
  }

  Node node() {
    return Objects.requireNonNull(node);
  }

  boolean runs() {
    return node != null;
  }

  boolean hasStartedOnPeersStore() {
    return hasStartedOnPeersStore;
  }

  RaftStatus status() {
    return node().inbox.status();
  }

  /** A count for each {@link Limit}. */
  long spent() {
    return spent;
  }

  void reach(Departure departure) {
    reached.accept(departure);
  }

  void handle(Event event) {
    if (!runs() && !(event instanceof Event.Fetches)) {
      return;
    }
    switch (event) {
      case Event.Acts(var action, var argument) -> {
        spent += action.limit == null ? 0 : action.limit.one();
        action.effect.accept(this, argument);
        settle();
      }
      case Event.Receives(var packet) -> receive(packet);
      case Event.Fetches(_, var fetched, var losesPower) -> {
        var repair = new Repair(this, fetched);
        if (runs()) {
          node().inbox.repairs().offer(repair);
        } else {
          startOn(repair, losesPower);
        }
        settle();
      }
      case Event.WalHangs(var during) -> {
        wal.hang();
        handle(during);
        if (wal.isHung()) {
          spent += Limit.HUNG_WAL.one();
        } else {
          wal.resume();
        }
      }
    }
  }

  /** A power loss after the switch needs no event, because it would only delay the start. */
  private void startOn(Repair repair, boolean losesPower) {
    if (!repair.prepareWal()) {
      return;
    }
    if (losesPower) {
      spent += Limit.POWER_LOSS.one();
      reach(Departure.POWER_FAILS_BEFORE_SWITCH);
      return;
    }
    if (mutant == Mutant.EMPTIES_ITS_WAL) {
      wal.markInstallation(repair.position());
    }
    store.switchTo(repair.fetched);
    hasStartedOnPeersStore = true;
    restart();
  }

  private void receive(Packet packet) {
    var message = packet.message();
    // Each copy of a read request would start another round, so the states would never end.
    if (message instanceof Message.ReadIndexRequest
        && !(status().isLeader() && readRequests.add(message))) {
      return;
    }
    if (packet.snapshot().isPresent() && !store.receive(packet.snapshot().get())) {
      return;
    }
    long term = status().term();
    node().inbox.onMessage(message);
    settle();
    if (message instanceof Message.TimeoutNow && status().term() > Math.max(term, message.term())) {
      spent += Limit.ELECTION.one();
    }
  }

  /** Runs the replica, the WAL and the store until none of them can continue. */
  private void settle() {
    if (!runs()) {
      return;
    }
    int rounds = 0;
    do {
      Broken.unless(++rounds < MAX_ROUNDS, "%d never comes to rest", id);
      node().round();
      mutant.afterRound.accept(this);
      if (status().isLeader()) {
        history.termsLed.add(status().term());
      }
    } while (wal.sync() || applyAtOnce() || node().hasWork());
    links.endEvent();
    noteWaits();
  }

  private boolean applyAtOnce() {
    if (appliesSeparately || !store.hasWork()) {
      return false;
    }
    store.work();
    return true;
  }

  private void noteWaits() {
    var applied = store.content().position();
    long commit = status().commitIndex();
    if (applied.index() >= commit || store.isStopped()) {
      return;
    }
    if (!store.hasWork()) {
      if (wal.readable().at(applied.index() + 1).type() == EntryType.CONFIGURATION) {
        reach(Departure.CHANGE_WAITS_FOR_WAL);
      }
    } else if (wal.readable().termAt(commit) > applied.term()
        && node().pending.size() > 0
        && links.hasForwardBefore(status().term())) {
      reach(Departure.PUT_WAITS_FOR_STORE);
    }
  }

  /** The transport reports a delivery at once, although the snapshot may never arrive. */
  void ship(long peer, long atLeastIndex, long term) {
    var content = store.content();
    long index = content.position().index();
    Broken.unless(index >= atLeastIndex, "DU-trunc: %d has no snapshot of %d", id, atLeastIndex);
    var arrival = new Message.SnapshotArrived(id, peer, term, content.descriptor());
    links.send(new Packet(arrival, Optional.of(content)));
    node().inbox.snapshotShipped(peer, index, true);
  }

  long compactableIndex() {
    return Math.min(status().appliedIndex(), status().durableIndex());
  }

  void compact() {
    store.flush();
    wal.release(compactableIndex());
  }

  void loseStore() {
    wal.losePower();
    store.lose();
    node = null;
  }

  void losePower() {
    if (store.isAboutToReplace()) {
      reach(Departure.POWER_FAILS_BEFORE_SWITCH);
    }
    wal.losePower();
    store.losePower();
    restart();
  }

  /** Aligns the WAL with the store as {@code MemberStorage} does, and starts a new node. */
  private void restart() {
    var content = store.content();
    var applied = content.position();
    if (WalLead.explainsGap(applied, content.note(), id, wal.synced(), wal.hardState())) {
      reach(Departure.STORE_REPLACES_WAL);
      wal.resetTo(applied);
    } else if (wal.isMarked(applied)) {
      reach(Departure.START_FINISHES_INSTALLATION);
      wal.resetTo(applied);
    }
    wal.clearMarker();
    Broken.unless(
        applied.index() >= wal.synced().firstIndex() - 1 && Judge.holds(wal.synced(), applied),
        "DU-apply: %d cannot start, because its WAL does not continue from %s",
        id,
        applied);
    node =
        new Node(
            this, mutant.cores, Limit.POWER_LOSS.countIn(spent) + Limit.STORE_LOSS.countIn(spent));
  }
}
