package dev.keelson.server.replication.exhaustive;

import dev.keelson.raft.Role;
import java.util.function.Function;
import java.util.function.ObjLongConsumer;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** The events that need no message: when each is possible, and what it does. */
@SuppressWarnings("ImmutableEnumChecker") // functions without state
enum Action {
  /** Members 2 and 3 start alike, so a put through member 3 would only mirror other states. */
  PUT(Limit.PUT, "receives a put", when(m -> m.id != 3), (m, _) -> m.clients.put()),
  /** Offered by {@link ReplicaModel}, because its argument depends on all members. */
  READ(
      Limit.READ,
      "receives a read that must see entry %d",
      when(_ -> false),
      (m, index) -> m.clients.read(index)),
  ELECTION(
      Limit.ELECTION,
      "starts an election",
      when(m -> m.status().role() == Role.FOLLOWER),
      (m, _) -> m.node().startElection()),
  STEP_DOWN(
      Limit.STEP_DOWN,
      "steps down",
      when(m -> m.status().isLeader()),
      (m, _) -> m.node().stepDown()),
  TRANSFER(
      Limit.TRANSFER,
      "begins to transfer its leadership to %d",
      m -> m.status().isLeader() ? LongStream.of(1, 2, 3).filter(id -> id != m.id) : none(),
      (m, target) -> m.node().inbox.transferLeadership(target)),
  COMPACTION(
      Limit.COMPACTION,
      "flushes its store and compacts its WAL",
      when(m -> m.status().isLeader() && m.compactableIndex() >= m.wal.readable().firstIndex()),
      (m, _) -> m.compact()),
  REMOVAL(
      Limit.REMOVAL,
      "is asked to remove member %d",
      m -> m.status().isLeader() ? LongStream.of(1, 2, 3) : none(),
      (m, removed) -> m.clients.remove(removed)),
  POWER_LOSS(Limit.POWER_LOSS, "loses power", when(_ -> true), (m, _) -> m.losePower()),
  POWER_LOSS_AFTER_FLUSH(
      Limit.POWER_LOSS,
      "flushes its store and loses power",
      when(m -> !m.store.isFlushed()),
      (m, _) -> {
        m.store.flush();
        m.losePower();
      }),
  POWER_LOSS_IN_INSTALLATION(
      Limit.POWER_LOSS,
      "switches to another store, and loses power at once",
      when(m -> m.store.isAboutToSwitch()),
      (m, _) -> {
        if (m.store.isAboutToReplace()) {
          m.reach(Departure.POWER_FAILS_AFTER_SWITCH);
        }
        m.store.work();
        m.losePower();
      }),
  CORRUPTION(
      Limit.CORRUPTION,
      "finds corruption, and continues to apply",
      when(m -> !m.store.isCorrupt()),
      (m, _) -> m.store.findCorruption()),
  FAILED_READ(
      Limit.FAILED_READ,
      "fails to read its store, and stops applying",
      when(m -> !m.store.isStopped() && m.scope.exposes(m.id, Limit.FAILED_READ)),
      (m, _) -> m.store.stop()),
  STORE_LOSS(
      Limit.STORE_LOSS,
      "loses power and its store",
      when(m -> m.scope.exposes(m.id, Limit.STORE_LOSS)),
      (m, _) -> m.loseStore()),
  POWER_LOSS_WITH_CORRUPT_STORE(
      Limit.POWER_LOSS,
      "loses power, and cannot open its corrupt store",
      when(m -> m.store.isCorrupt()),
      (m, _) -> m.loseStore()),
  WAL_RESUMES(null, "syncs its WAL", when(m -> m.wal.isHung()), (m, _) -> m.wal.resume()),
  APPLY(null, "applies a batch", when(m -> m.store.hasWork()), (m, _) -> m.store.work());

  /** Null if the action can only follow other events, and so needs no limit. */
  final @Nullable Limit limit;

  final String wording;

  /** The arguments with which the action is possible now. */
  final Function<Member, LongStream> arguments;

  final ObjLongConsumer<Member> effect;

  Action(
      @Nullable Limit limit,
      String wording,
      Function<Member, LongStream> arguments,
      ObjLongConsumer<Member> effect) {
    this.limit = limit;
    this.wording = wording;
    this.arguments = arguments;
    this.effect = effect;
  }

  private static Function<Member, LongStream> when(Predicate<Member> isPossible) {
    return member -> isPossible.test(member) ? LongStream.of(0) : none();
  }

  private static LongStream none() {
    return LongStream.empty();
  }
}
