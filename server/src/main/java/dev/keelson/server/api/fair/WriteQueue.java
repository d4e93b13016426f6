package dev.keelson.server.api.fair;

import dev.keelson.api.command.Command;
import dev.keelson.api.status.EtcdError;
import dev.keelson.machine.time.Clock;
import dev.keelson.server.api.fair.FairQueue.Ticket;
import dev.keelson.server.replication.replica.Completion;
import dev.keelson.server.replication.replica.Outcome;
import dev.keelson.server.replication.replica.Replica;
import dev.keelson.server.state.apply.ApplyResult;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Proposes clients' commands. What exceeds the {@link WriteWindow} waits here in fair order,
 * because the Raft log is never reordered. Below the minimum window, a write only updates one
 * counter. The client memory budget limits what waits. Thread-safe; no method blocks.
 */
public final class WriteQueue {
  /** The member counts as shared for this long after two tenants have competed. */
  private static final long SHARED_NANOS = 30_000_000_000L;

  /** While proposals time out, so do writes that have waited this long. */
  private static final long TIMEOUT_NANOS = 5_000_000_000L;

  /** Flows share only half of this, so that the first requests of a flood cannot use it up. */
  private static final long MAX_BYPASSING = WriteWindow.MIN / 2;

  private final Replica replica;
  private final Clock clock;

  /** The cost of the proposals whose outcome has not reached their connection's thread. */
  private final AtomicLong inFlight = new AtomicLong();

  private final AtomicBoolean drainScheduled = new AtomicBoolean();

  /** Includes a write that has left the queue but may not be in the log yet. */
  private volatile int waiting;

  private volatile boolean timingOut;

  // Guarded by this.
  private final FairQueue<Write> queue = new FairQueue<>();
  private final WriteWindow window = new WriteWindow();
  private @Nullable Flow lastFlow;
  private long sharedUntilNanos;

  /** The write that the draining thread has taken last; null while no thread drains. */
  private @Nullable Write draining;

  /** The cost of the proposals that were sent although the window was full. */
  private long bypassing;

  public WriteQueue(Replica replica, Clock clock) {
    this.replica = replica;
    this.clock = clock;
    this.sharedUntilNanos = clock.nanoTime();
  }

  /** As {@link Replica#propose}. */
  public void propose(Command command, Flow.Source call, Completion<ApplyResult> completion) {
    var write = new Write(command, call, completion);
    long before = inFlight.get();
    if (waiting == 0 && (before == 0 || before + write.cost <= WriteWindow.MIN)) {
      inFlight.addAndGet(write.cost);
      write.send();
    } else if (startOrQueue(write, call.flow())) {
      write.send();
    } else {
      call.charge(write.branchBytes); // outside the lock, because it can close connections
      drain();
    }
  }

  /** The number of writes that wait. */
  public int waiting() {
    return waiting;
  }

  /** Whether others are flooding the queue, and a request of this flow is within its share. */
  public synchronized boolean isLight(Flow flow, long requestBytes) {
    return waiting > 0 && queue.fitsShare(flow, WriteCost.COMMAND + requestBytes, window.size());
  }

  /** A flow within its share does not wait for the others' proposals to complete. */
  private synchronized boolean startOrQueue(Write write, Flow flow) {
    write.sinceNanos = clock.nanoTime();
    if (lastFlow != null && !lastFlow.hasSameTenant(flow)) {
      sharedUntilNanos = write.sinceNanos + SHARED_NANOS;
    }
    lastFlow = flow;
    write.flow = flow;
    if (inFlight.get() >= window.size()
        && queue.fitsShare(flow, write.cost, MAX_BYPASSING / 2)
        && !queue.hasWaiting(flow)
        && (draining == null || !draining.flow.equals(flow))
        && bypassing + write.cost <= MAX_BYPASSING) {
      write.bypasses = true;
      bypassing += write.cost;
      begin(queue.start(flow, write, write.cost), write.sinceNanos);
      return true;
    }
    write.branchBytes = queue.add(flow, write, write.cost);
    waiting = queue.size();
    return false;
  }

  private void begin(Ticket<Write> ticket, long nowNanos) {
    var write = ticket.item();
    write.ticket = ticket;
    write.round = window.round();
    write.sinceNanos = nowNanos;
    inFlight.addAndGet(write.cost);
  }

  private void drainAsScheduled() {
    drainScheduled.set(false);
    drain();
  }

  /** One thread at a time drains, which keeps each flow's order and prevents recursion. */
  private void drain() {
    for (var write = next(false); write != null; write = next(true)) {
      if (write.ticket == null) {
        var error = write.isCancelled() ? EtcdError.CANCELED : EtcdError.TIMEOUT;
        write.completion.complete(new Outcome.Failure<>(error));
      } else {
        write.send();
      }
    }
  }

  /** Returns a write with a ticket to send, one without to fail, or null at the end. */
  private synchronized @Nullable Write next(boolean isDrainer) {
    if (draining != null && !isDrainer) {
      return null;
    }
    waiting = queue.size();
    if (queue.size() == 0 || inFlight.get() >= window.size()) {
      draining = null;
      return null;
    }
    var ticket = queue.next();
    var write = ticket.item();
    draining = write;
    long nowNanos = clock.nanoTime();
    if (write.isCancelled() || (timingOut && nowNanos - write.sinceNanos > TIMEOUT_NANOS)) {
      queue.finish(ticket, 0);
    } else {
      begin(ticket, nowNanos);
    }
    return write;
  }

  private synchronized void finish(Ticket<Write> ticket, boolean applied) {
    var write = ticket.item();
    queue.finish(ticket, 0);
    bypassing -= write.bypasses ? write.cost : 0;
    if (applied) {
      long nowNanos = clock.nanoTime();
      boolean shared = sharedUntilNanos - nowNanos > 0;
      window.completed(write.round, write.cost, nowNanos - write.sinceNanos, shared);
    }
  }

  private final class Write implements Completion<ApplyResult> {
    private final Command command;
    private final Flow.Source call;
    private final Completion<ApplyResult> completion;
    private final long cost;

    /** Set once a write that went through the queue is sent. */
    private @Nullable Ticket<Write> ticket;

    private Flow flow = Flow.NONE;
    private int round;
    private boolean bypasses;
    private long branchBytes;

    /** When it was queued, and later when it was sent. */
    private long sinceNanos;

    Write(Command command, Flow.Source call, Completion<ApplyResult> completion) {
      this.command = command;
      this.call = call;
      this.completion = completion;
      this.cost = WriteCost.of(command);
    }

    void send() {
      replica.propose(command, this);
    }

    @Override
    public void complete(Outcome<ApplyResult> outcome) {
      boolean timedOut =
          outcome instanceof Outcome.Failure<ApplyResult>(var error)
              && (error == EtcdError.TIMEOUT || error == EtcdError.DEADLINE_EXCEEDED);
      if (timingOut != timedOut) {
        timingOut = timedOut;
      }
      boolean applied = outcome instanceof Outcome.Success;
      completion.complete(outcome);
      // If the event loop is slower than apply, an earlier release would keep this queue empty. A
      // flood would then wait in the sockets and the loop's tasks, which are served in order.
      call.afterResponses(() -> release(applied));
    }

    private void release(boolean applied) {
      if (ticket != null) {
        finish(ticket, applied);
      }
      inFlight.addAndGet(-cost);
      // Without the pause, the loop would respond to the whole queue before it reads again.
      if (waiting > 0 && drainScheduled.compareAndSet(false, true)) {
        call.afterReading(WriteQueue.this::drainAsScheduled);
      }
    }

    @Override
    public boolean isCancelled() {
      return completion.isCancelled();
    }

    @Override
    public boolean allowsResend() {
      return completion.allowsResend();
    }
  }
}
