package dev.keelson.cli.migrate;

import dev.keelson.api.etcdserverpb.Compare;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Repeats revisions at the target: each becomes one transaction that gets the same number there.
 * Used by one thread.
 */
final class Replay {
  private static final int MOST_UNDERWAY = 512;
  private static final long MOST_BYTES = 8 << 20;

  /** From here on a request may be too large with conditions, and without them is not. */
  private static final long LARGE_BYTES = 1 << 20;

  /** How often the first of several transactions may be refused: each time fewer go with it. */
  private static final int MOST_REFUSALS = 3;

  /** A transaction whose answer is awaited. */
  private record Sent(List<Compare> marks, Revision revision, Batches.Reply reply) {}

  private final Cluster target;
  private final Batches batches;
  private final LeaseCare leases;
  private final Retries retries;
  private final Deque<Sent> underway = new ArrayDeque<>();

  /** What had no effect, and goes again as the window has room; empty unless that is full. */
  private final Deque<Sent> waiting = new ArrayDeque<>();

  /** Of all that was sent; empty if the next one must wait for the answers. */
  private List<Compare> marks = List.of();

  private long latest;
  private long adding;
  private int window = MOST_UNDERWAY;
  private long bytes;
  private long reached;
  private int attempts;

  /**
   * @param reached the target's revision
   */
  Replay(Cluster target, LeaseCare leases, Retries retries, long reached)
      throws InterruptedException {
    this.target = target;
    this.batches = Batches.to(target, retries);
    this.leases = leases;
    this.retries = retries;
    this.reached = reached;
    this.latest = reached;
  }

  /** The last revision that the target has for certain. */
  long reached() {
    return reached;
  }

  /** The last revision that the target may have. */
  long sent() {
    return Math.max(latest, adding);
  }

  /** Repeats the next revision, perhaps without waiting for its answer. */
  void add(Revision revision) throws InterruptedException, MigrationException {
    if (revision.number() != latest + 1) {
      throw new MigrationException(
          "revision gap: the old cluster sent revision %d after %d"
              .formatted(revision.number(), latest));
    }
    adding = revision.number();
    if (leases.usesRegranted(revision)) {
      settle();
      leases.regrant(revision);
    }
    leases.provide(List.of(revision));
    if (revision.bytes() > LARGE_BYTES || !Repetition.isFlat(revision)) {
      settle();
      alone(revision);
    } else {
      while (underway.size() >= window || (bytes > MOST_BYTES && !underway.isEmpty())) {
        finishFirst();
      }
      if (marks.isEmpty()) {
        settle();
      }
      send(marks, revision);
    }
    marks = Repetition.marks(revision, marks);
    latest = revision.number();
  }

  /** Waits until the target has all that was added. */
  void settle() throws InterruptedException, MigrationException {
    while (!underway.isEmpty()) {
      finishFirst();
    }
  }

  private void send(List<Compare> before, Revision revision) {
    underway.add(new Sent(before, revision, batches.add(Repetition.of(revision, before))));
    bytes += revision.bytes();
  }

  private void finishFirst() throws InterruptedException, MigrationException {
    Sent first = underway.getFirst();
    Optional<CallFailedException> failure = Optional.empty();
    try {
      long made = first.reply().await();
      if (made != 0) {
        confirm(first.revision(), made);
        underway.removeFirst();
        bytes -= first.revision().bytes();
        window = Math.min(MOST_UNDERWAY, window + 1);
        attempts = 0;
        sendWaiting();
        return;
      }
    } catch (CallFailedException e) {
      if (!e.isPassing()) {
        throw refused(first.revision(), e);
      }
      failure = Optional.of(e);
    }
    sendAgain(failure);
  }

  /** Sends what had no effect once more, in a smaller number: it may have come out of order. */
  private void sendAgain(Optional<CallFailedException> failure)
      throws InterruptedException, MigrationException {
    List<Sent> all = Stream.concat(underway.stream(), waiting.stream()).toList();
    for (Sent one : all) {
      awaitEnd(one.reply());
    }
    long found = revisionAfter(failure);
    if (found >= all.getFirst().revision().number()) {
      attempts = 0;
    } else if (failure.isEmpty() && ++attempts > MOST_REFUSALS) {
      throw foreign(all.getFirst().revision().number());
    }
    if (found > all.getLast().revision().number() || found < reached) {
      throw foreign(found);
    }
    reached = found;
    window = Math.max(1, window / 2);
    underway.clear();
    bytes = 0;
    waiting.clear();
    all.stream().filter(one -> one.revision().number() > found).forEach(waiting::add);
    sendWaiting();
  }

  private void sendWaiting() {
    while (!waiting.isEmpty() && underway.size() < window) {
      Sent next = waiting.removeFirst();
      send(next.marks(), next.revision());
    }
  }

  private static void awaitEnd(Batches.Reply reply) throws InterruptedException {
    try {
      var _ = reply.await();
    } catch (CallFailedException e) {
      return; // the revision tells what came of it
    }
  }

  /** The target's revision, once it answers. */
  private long revisionAfter(Optional<CallFailedException> failure)
      throws InterruptedException, MigrationException {
    if (failure.isPresent()) {
      retries.after(failure.get());
    }
    return retries.get(() -> Calls.revision(target));
  }

  /** Repeats a revision that may be as large as a request can be, while no other is under way. */
  private void alone(Revision revision) throws InterruptedException, MigrationException {
    while (true) {
      try {
        confirm(revision, new LargeRevision(target, leases, revision).repeat());
        return;
      } catch (CallFailedException e) {
        if (!e.isPassing()) {
          throw refused(revision, e);
        }
        long found = revisionAfter(Optional.of(e));
        if (found != revision.number() - 1) {
          confirm(revision, found);
          return;
        }
      }
    }
  }

  private void confirm(Revision revision, long found) throws MigrationException {
    if (found != revision.number()) {
      throw foreign(found);
    }
    reached = found;
  }

  static MigrationException foreign(long revision) {
    return new MigrationException(
        "the new cluster has a revision "
            + revision
            + " of its own: a client wrote to it, or a lease expired while migrate was not"
            + " renewing it. Restore its members from a new snapshot");
  }

  private static MigrationException refused(Revision revision, CallFailedException failure) {
    return new MigrationException(
        "the new cluster rejected revision %d (%d bytes, %d keys): %s"
            .formatted(
                revision.number(), revision.bytes(), revision.events().size(), failure.reason()));
  }
}
