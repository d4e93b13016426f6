package dev.keelson.server.replication.transport;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;

/** The snapshots on their way: one a peer, two at a time (MEM-bound). Belongs to the event loop. */
final class SnapshotTransfers {
  private static final int MAX_ACTIVE = 2;

  private final TransportContext context;
  private final Executor readThread;
  private final List<SnapshotTransfer> active = new ArrayList<>();
  private final List<SnapshotTransfer> waiting = new ArrayList<>();

  SnapshotTransfers(TransportContext context, Executor readThread) {
    this.context = context;
    this.readThread = readThread;
  }

  /** Starts it, or lets it wait for its turn; at most one can wait or run for a peer. */
  void ship(SnapshotTransfer.Order order) {
    if (all().stream().anyMatch(other -> other.peer() == order.peer())) {
      readThread.execute(order.source()::close);
      order.listener().failed("another snapshot transfer to this peer is in progress");
      return;
    }
    waiting.add(new SnapshotTransfer(order, context, readThread, this::startNext));
    startNext();
  }

  void cancel(long peer, String reason) {
    all().stream().filter(one -> one.peer() == peer).forEach(one -> end(one, reason));
  }

  void tick() {
    List.copyOf(active).forEach(SnapshotTransfer::tick);
  }

  void close() {
    // The waiting ones first: they must not begin because an active one ends.
    List.copyOf(waiting).forEach(one -> end(one, "this member is stopping"));
    List.copyOf(active).forEach(one -> end(one, "this member is stopping"));
  }

  private void end(SnapshotTransfer transfer, String reason) {
    waiting.remove(transfer);
    transfer.fail(reason);
  }

  private void startNext() {
    active.removeIf(SnapshotTransfer::isOver);
    while (active.size() < MAX_ACTIVE && !waiting.isEmpty()) {
      var next = waiting.removeFirst();
      active.add(next);
      next.start();
    }
  }

  private List<SnapshotTransfer> all() {
    var all = new ArrayList<>(active);
    all.addAll(waiting);
    return all;
  }
}
