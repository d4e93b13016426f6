package dev.keelson.server.replication.exhaustive;

import dev.keelson.raft.Entry;
import dev.keelson.raft.LogPosition;
import dev.keelson.raft.search.Broken;
import dev.keelson.server.bootstrap.PeerHealth;
import dev.keelson.server.cluster.MemberTable;
import dev.keelson.server.cluster.ServerIdentity;
import dev.keelson.server.replication.replica.StoreReplacement;
import dev.keelson.server.replication.transport.MemberQuery;
import dev.keelson.storage.mvcc.MvccStore;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** One attempt to replace a member's store with that of a peer (ADR 33). */
final class Repair implements StoreReplacement {
  private final Member member;
  final StoreContent fetched;

  Repair(Member member, StoreContent fetched) {
    this.member = member;
    this.fetched = fetched;
  }

  @Override
  public LogPosition position() {
    return fetched.position();
  }

  /** A later offer of the same store is a new attempt. */
  @Override
  public void isBehind(List<Entry> entries) {
    Broken.unless(entries.isEmpty(), "the model cannot replay a log in several batches");
    member.reach(Departure.REPLACEMENT_WAITS_FOR_WAL);
  }

  @Override
  public void reject(String reason) {
    member.reach(Departure.REPLACEMENT_IS_REJECTED);
  }

  @Override
  public boolean install(List<Entry> entries, Consumer<MvccStore> annotate) {
    throw new UnsupportedOperationException("ModelStore switches the stores");
  }

  /** Decides as {@code StartupRepair.prepareWal} does. Returns whether the member can start. */
  boolean prepareWal() {
    var wal = member.wal;
    long base = wal.synced().firstIndex() - 1;
    long index = position().index();
    if (index >= base && Judge.holds(wal.synced(), position())) {
      wal.clearMarker();
      if (index < wal.synced().lastIndex()) {
        member.reach(Departure.START_KEEPS_LONGER_WAL);
      }
    } else if (index > Math.max(base - 1, wal.hardState().commit())) {
      wal.markInstallation(position());
      member.reach(Departure.START_ADOPTS_LATER_STORE);
    } else {
      Broken.unless(!isSource(base), "%d chooses a store on which it cannot start", member.id);
      member.reach(Departure.START_REJECTS_STORE);
      return false;
    }
    return true;
  }

  /** Whether a start would choose a peer that reports this store. */
  private boolean isSource(long walBase) {
    var self = new dev.keelson.server.cluster.Member(member.id, "", List.of(), List.of(), false);
    var table = new MemberTable(1, List.of(self));
    var response =
        new MemberQuery.Answer(
            member.id + 1, table, Optional.empty(), Optional.empty(), 0, position().index());
    var peers = new PeerHealth(Map.of("peer", response));
    return !List.of()
        .equals(Internals.call(peers, "sources", new ServerIdentity(1, member.id), walBase));
  }
}
