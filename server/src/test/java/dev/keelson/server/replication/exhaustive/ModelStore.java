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

  private record Replace(StoreContent fetched, List<Entry> entries) implements Task {}

  private enum Condition {
    INTACT,
    CORRUPT,
    STOPPED
  }

  private final Member member;
  private final ArrayDeque<Task> tasks = new ArrayDeque<>();
  private StoreContent content = StoreContent.EMPTY;
  private StoreContent flushed = StoreContent.EMPTY;
  private Optional<StoreContent> received = Optional.empty();
  private Condition condition = Condition.INTACT;

  /** How many of the next entries a replacement contains already. */
  private int known;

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
    known = 0;
  }

  void findCorruption() {
    condition = Condition.CORRUPT;
  }

  void stop() {
    condition = Condition.STOPPED;
  }

  boolean isCorrupt() {
    return condition != Condition.INTACT;
  }

  @Override
  public boolean isStopped() {
    return condition == Condition.STOPPED;
  }

  void lose() {
    flushed = StoreContent.EMPTY;
    losePower();
    stop();
  }

  /** Atomically and durably. */
  void switchTo(StoreContent next) {
    change(next);
    flush();
    condition = Condition.INTACT;
    known = 0;
  }

  /** Like {@code IncomingSnapshots}, takes one store at a time, from the leader or for a repair. */
  boolean isBusy() {
    return received.isPresent() || isAboutToReplace();
  }

  boolean receive(StoreContent snapshot) {
    if (isBusy()) {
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
    tasks.add(new Replace(((Repair) replacement).fetched, List.copyOf(entries)));
  }

  /** A stopped store keeps the entries, and does only the tasks that replace it. */
  private Optional<Task> next() {
    return tasks.stream().filter(task -> !(isStopped() && task instanceof Apply)).findFirst();
  }

  boolean hasWork() {
    return next().isPresent();
  }

  boolean isAboutToSwitch() {
    return next().filter(task -> !(task instanceof Apply)).isPresent();
  }

  boolean isAboutToReplace() {
    return tasks.stream().anyMatch(Replace.class::isInstance);
  }

  /** Does the next task, and reports it as {@code ApplyStage} does. */
  void work() {
    var task = next().orElseThrow();
    tasks.remove(task);
    switch (task) {
      case Apply(var entries) -> applyBatch(skipKnown(entries));
      case Replace(var fetched, var entries) -> replaceWith(fetched, entries);
      case Install(var snapshot) -> {
        if (isStopped()) {
          member.reach(Departure.SNAPSHOT_REPAIRS_STORE);
        }
        tasks.clear();
        member.wal.markInstallation(snapshot.position());
        switchTo(snapshot);
        received = Optional.empty();
        member.node().inbox.snapshotInstalled(snapshot.descriptor());
      }
    }
  }

  private void replaceWith(StoreContent fetched, List<Entry> entries) {
    int applied = content.entries().size();
    var missing = entries.stream().filter(entry -> entry.index() <= applied).toList();
    var next = append(fetched, missing);
    int lead = next.entries().size() - applied;
    Broken.unless(
        lead >= 0, "I8: a store at %d is replaced by one at %s", applied, next.position());
    checkDurable(next.entries().getLast());
    // Reloading the leases demotes the lessor, and only the first entry of a term promotes it.
    Broken.unless(
        lead == 0 || !member.status().isLeader() || member.status().term() > next.position().term(),
        "L13: %d skips entries of its own term, and continues to lead",
        member.id);
    if (!missing.isEmpty()) {
      member.reach(Departure.REPLACEMENT_IS_BEHIND);
    } else if (lead > 0) {
      member.reach(Departure.REPLACEMENT_IS_AHEAD);
    }
    int skipped = known + lead;
    switchTo(next);
    known = skipped;
    if (known > waitingEntries()) {
      member.reach(Departure.REPLACEMENT_IS_AHEAD_OF_CORE);
    }
    member.node().offerHeld();
  }

  private int waitingEntries() {
    return tasks.stream().mapToInt(task -> ((Apply) task).entries.size()).sum();
  }

  private List<Entry> skipKnown(List<Entry> batch) {
    int count = Math.min(known, batch.size());
    for (var entry : batch.subList(0, count)) {
      Broken.unless(
          entry.equals(content.entries().get(content.entries().size() - known--)),
          "I5: the store skips %s, but contains another entry",
          entry.position());
      member.clients.skipped(entry);
      member.node().inbox.applied(entry.index());
    }
    return batch.subList(count, batch.size());
  }

  private void applyBatch(List<Entry> batch) {
    if (!batch.isEmpty()) {
      change(append(content, batch));
      batch.forEach(member.clients::applied);
      member.node().inbox.applied(content.entries().size());
    }
  }

  private StoreContent append(StoreContent store, List<Entry> batch) {
    var entries = new ArrayList<>(store.entries());
    for (var entry : batch) {
      checkNext(entries, entry);
      entries.add(entry);
    }
    var note = store.note();
    long synced = member.status().durableIndex();
    if (synced < entries.size()) {
      member.reach(Departure.APPLIES_AHEAD_OF_WAL);
      note = Optional.of(new WalLead.Note(member.id, entries.size(), synced));
    }
    return new StoreContent(List.copyOf(entries), note);
  }

  private void checkNext(List<Entry> applied, Entry next) {
    Broken.unless(
        next.index() == applied.size() + 1,
        "I16: %s is applied after entry %d",
        next.position(),
        applied.size());
    checkDurable(next);
    for (var earlier : applied) {
      Broken.unless(
          next.type() != EntryType.COMMAND || !earlier.payload().equals(next.payload()),
          "I16: a put is applied at %s and at %s",
          earlier.position(),
          next.position());
    }
  }

  private void checkDurable(Entry next) {
    Broken.unless(
        next.term() <= member.wal.hardState().term()
            && (next.type() != EntryType.CONFIGURATION
                || Judge.holds(member.wal.synced(), next.position())),
        "I14: %s is applied before its term or its membership change is durable",
        next.position());
  }

  private void change(StoreContent next) {
    content = next;
    member.history.applied(next.entries());
  }
}
