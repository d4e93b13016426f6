package dev.keelson.bench;

import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.netty.channel.EventLoop;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The clients of one event loop. Everything here runs on that loop, together with the network's
 * events: a request needs no other thread, and the counters need no locks.
 */
final class Lane {
  /** Keeps a server that refuses everything from being flooded with retries. */
  private static final long PAUSE_AFTER_ERROR_MILLIS = 10;

  private static final long SWEEP_MILLIS = 50;

  /**
   * The times of a run. Answers from {@code measureFrom} until {@code measureUntil} count. Nothing
   * is sent after that, and answers are awaited for at most {@code callTimeout}.
   */
  record Window(long measureFromNanos, long measureUntilNanos, long callTimeoutNanos) {}

  private final EventLoop loop;
  private final Workload workload;
  private final Pace pace;
  private final Window window;
  private final List<Slot> slots = new ArrayList<>();
  private final ArrayDeque<Slot> idle = new ArrayDeque<>();
  private final Tally tally = new Tally();
  private final CompletableFuture<Tally> ended = new CompletableFuture<>();
  private boolean waking;

  Lane(EventLoop loop, Workload workload, Pace pace, Window window) {
    this.loop = loop;
    this.workload = workload;
    this.pace = pace;
    this.window = window;
  }

  /** Before the start only. The channel's events must run on this lane's loop. */
  void addClient(int client, Channel channel) {
    slots.add(new Slot(client, channel));
  }

  /** Completes when every request was answered, has failed or timed out. */
  CompletableFuture<Tally> start() {
    loop.execute(this::begin);
    return ended;
  }

  private void begin() {
    idle.addAll(slots);
    var sweep =
        loop.scheduleAtFixedRate(this::sweep, SWEEP_MILLIS, SWEEP_MILLIS, TimeUnit.MILLISECONDS);
    var _ = ended.whenComplete((_, _) -> sweep.cancel(false));
    pump(System.nanoTime());
  }

  /** Sends what is due while clients are free; ends the run when nothing more may be sent. */
  private void pump(long nowNanos) {
    try {
      while (!isOver(nowNanos) && !idle.isEmpty() && pace.due(nowNanos)) {
        idle.remove().send(pace.take(nowNanos), nowNanos);
      }
      if (isOver(nowNanos)) {
        if (idle.size() == slots.size() && !ended.isDone()) {
          tally.unsent(pace.unsent(window.measureUntilNanos));
          ended.complete(tally);
        }
      } else if (!idle.isEmpty() && !waking) {
        waking = true;
        var _ =
            loop.schedule(this::wake, pace.nextNanos(nowNanos) - nowNanos, TimeUnit.NANOSECONDS);
      }
    } catch (RuntimeException e) {
      ended.completeExceptionally(e);
    }
  }

  private boolean isOver(long nowNanos) {
    return nowNanos - window.measureUntilNanos >= 0 || workload.exhausted() || ended.isDone();
  }

  private void wake() {
    waking = false;
    pump(System.nanoTime());
  }

  /**
   * Checks all timeouts with one timer: a deadline for each call would cost as much as the call.
   */
  private void sweep() {
    long now = System.nanoTime();
    for (var slot : slots) {
      slot.giveUpIfLate(now);
    }
    pump(now);
  }

  private void succeeded(Slot slot, Call call, Workload.Outcome outcome) {
    long now = System.nanoTime();
    if (now - window.measureUntilNanos >= 0) {
      tally.unfinished();
    } else if (now - window.measureFromNanos >= 0) {
      tally.answered(call, now - slot.intendedNanos, outcome, now - window.measureFromNanos);
    }
    idle.add(slot);
    pump(now);
  }

  private void failed(Slot slot, Status status) {
    workload.failed(slot.client);
    long now = System.nanoTime();
    if (now - window.measureUntilNanos >= 0) {
      tally.unfinished();
    }
    if (now - window.measureFromNanos >= 0) {
      tally.failed(text(status));
    }
    var _ =
        loop.schedule(
            () -> {
              idle.add(slot);
              pump(System.nanoTime());
            },
            PAUSE_AFTER_ERROR_MILLIS,
            TimeUnit.MILLISECONDS);
  }

  private static String text(Status status) {
    String description = status.getDescription();
    String text = description == null ? "" : ": " + description.lines().findFirst().orElse("");
    return status.getCode() + text;
  }

  /** A client: at most one request in flight, and the listener of all its calls in turn. */
  private final class Slot extends ClientCall.Listener<Message> {
    private final int client;
    private final Channel channel;
    private long intendedNanos;
    private long sentNanos;
    private @Nullable ClientCall<Message, Message> inFlight;
    private Call call = Call.PUT;
    private Workload.@Nullable Outcome outcome;

    Slot(int client, Channel channel) {
      this.client = client;
      this.channel = channel;
    }

    void send(long intended, long nowNanos) {
      var request = workload.next(client);
      intendedNanos = intended;
      sentNanos = nowNanos;
      call = request.call();
      outcome = null;
      var next = channel.newCall(call.method(), CallOptions.DEFAULT);
      inFlight = next;
      next.start(this, new Metadata());
      next.request(call.equals(Call.RANGE_STREAM) ? Integer.MAX_VALUE : 1);
      next.sendMessage(request.message());
      next.halfClose();
    }

    void giveUpIfLate(long nowNanos) {
      var late = inFlight;
      if (late != null && nowNanos - sentNanos > window.callTimeoutNanos) {
        long millis = TimeUnit.NANOSECONDS.toMillis(window.callTimeoutNanos);
        late.cancel("no answer within " + millis + " ms", null);
      }
    }

    @Override
    public void onMessage(Message response) {
      outcome = workload.judge(client, response);
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      // Another thread may close a call that never reached its connection.
      if (loop.inEventLoop()) {
        closed(status);
      } else {
        loop.execute(() -> closed(status));
      }
    }

    private void closed(Status status) {
      inFlight = null;
      var judged = outcome;
      if (!status.isOk()) {
        failed(this, status);
      } else if (judged == null) {
        failed(this, Status.INTERNAL.withDescription("an answer without a message"));
      } else {
        succeeded(this, call, judged);
      }
    }
  }
}
