package dev.keelson.server.replication.exhaustive;

import dev.keelson.raft.Entry;
import dev.keelson.raft.EntryType;
import dev.keelson.raft.SnapshotDescriptor;
import dev.keelson.raft.search.Broken;
import dev.keelson.server.replication.replica.StateMachine;
import dev.keelson.server.replication.replica.StoreReplacement;
import dev.keelson.server.state.apply.WalLead;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A member's store and apply thread. A power loss undoes everything since the last flush. */
final class ModelStore implements StateMachine {
  private sealed interface Task {}

  private record Apply(List<Entry> entries) implements Task {}

  private record Install(StoreContent snapshot) implements Task {}

  private final Member member;
  private final ArrayDeque<Task> tasks = new ArrayDeque<>();
  private StoreContent content = StoreContent.EMPTY;
  private StoreContent flushed = StoreContent.EMPTY;
  private Optional<StoreContent> received = Optional.empty();

  ModelStore(Member member) {
    this.member = member;
  }

  StoreContent content() {
    return content;
  }

  boolean isFlushed() {
    return flushed.equals(content);
  }

  void flush() {
    flushed = content;
  }

  void losePower() {
    content = flushed;
    received = Optional.empty();
    tasks.clear();
  }

  /** Like {@code IncomingSnapshots}, refuses a snapshot while another waits for installation. */
  boolean receive(StoreContent snapshot) {
    if (received.isPresent()) {
      return false;
    }
    received = Optional.of(snapshot);
    return true;
  }

  @Override
  public void apply(List<Entry> committed) {
    tasks.add(new Apply(List.copyOf(committed)));
  }

  @Override
  public void install(SnapshotDescriptor snapshot) {
    tasks.add(new Install(received.orElseThrow()));
  }

  @Override
  public void decline() {
    received = Optional.empty();
  }

  @Override
  public void replace(StoreReplacement replacement, List<Entry> entries) {
    throw new UnsupportedOperationException("no scope repairs a store");
  }

  boolean hasWork() {
    return !tasks.isEmpty();
  }

  boolean isAboutToInstall() {
    return tasks.peek() instanceof Install;
  }

  /** Does the oldest task, and reports it as {@code ApplyStage} does. */
  void work() {
    switch (tasks.removeFirst()) {
      case Apply(var entries) -> applyBatch(entries);
      case Install(var snapshot) -> {
        member.wal.markInstallation(snapshot.position());
        change(snapshot);
        flush();
        received = Optional.empty();
        member.node().inbox.snapshotInstalled(snapshot.descriptor());
      }
    }
  }

  private void applyBatch(List<Entry> batch) {
    var entries = new ArrayList<>(content.entries());
    for (var entry : batch) {
      checkNext(entries, entry);
      entries.add(entry);
    }
    var note = content.note();
    long synced = member.status().durableIndex();
    if (synced < entries.size()) {
      member.reach(Departure.APPLIES_AHEAD_OF_WAL);
      note = Optional.of(new WalLead.Note(member.id, entries.size(), synced));
    }
    change(new StoreContent(List.copyOf(entries), note));
    batch.forEach(member.clients::applied);
    member.node().inbox.applied(entries.size());
  }

  private void checkNext(List<Entry> applied, Entry next) {
    Broken.unless(
        next.index() == applied.size() + 1,
        "I16: %s is applied after entry %d",
        next.position(),
        applied.size());
    Broken.unless(
        next.term() <= member.wal.hardState().term()
            && (next.type() != EntryType.CONFIGURATION
                || Judge.holds(member.wal.synced(), next.position())),
        "I14: %s is applied before its term or its membership change is durable",
        next.position());
    for (var earlier : applied) {
      Broken.unless(
          next.type() != EntryType.COMMAND || !earlier.payload().equals(next.payload()),
          "I16: a put is applied at %s and at %s",
          earlier.position(),
          next.position());
    }
  }

  private void change(StoreContent next) {
    content = next;
    member.history.applied(next.entries());
  }
}
