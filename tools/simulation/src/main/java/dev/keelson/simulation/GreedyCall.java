package dev.keelson.simulation;

import com.google.protobuf.Message;
import dev.keelson.server.api.call.ClientAccount;
import dev.keelson.server.api.call.EncodedAnswer;
import dev.keelson.server.api.call.MemoryReservation;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import java.io.InputStream;
import java.util.ArrayDeque;

/**
 * One call of a {@link GreedyClient}, served as on the client port. Its client may read slowly or
 * never, and cancel at any step. It checks that everything which a queue has of the call is charged
 * (I36).
 */
final class GreedyCall<R> extends SimulatedConnection<R> {
  static final String INVARIANT = "I36";
  private static final long MILLISECOND = 1_000_000;
  private static final int WINDOW_BYTES = 32 << 10;

  private final Chance chance;
  private final MemoryReservation buffer = account.reservation(ClientAccount.Use.OUTPUT);
  private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
  private final boolean reads;
  private final long readNanos;
  private Runnable sendRequest = () -> {};
  private int stepsLeft;
  private long unreadBytes;

  /** What the call held before the running task, if that task brings the result of a read. */
  private long chargedInQueue = Long.MAX_VALUE;

  private boolean hasResponded;
  private boolean closed;
  private boolean cancelled;

  /** A patient client reads everything and never cancels. */
  GreedyCall(World world, MemberLife life, Chance chance, boolean patient) {
    super(world, life);
    this.chance = chance;
    this.reads = patient || chance.happens(0.5);
    this.readNanos = chance.magnitude(MILLISECOND / 10, 200 * MILLISECOND);
    this.stepsLeft = patient || chance.happens(0.4) ? Integer.MAX_VALUE : chance.between(1, 12);
    if (!patient) {
      life.plan(chance.magnitude(MILLISECOND, 10_000 * MILLISECOND), this::disconnected);
    }
  }

  void begin(
      MethodDescriptor<?, R> method, ServerCallHandler<InputStream, R> calls, Message request) {
    sendRequest =
        () -> {
          listener().onMessage(request.toByteString().newInput());
          listener().onHalfClose();
        };
    whileOpen(() -> start(method, calls));
  }

  @Override
  public void request(int count) {
    whileOpen(sendRequest);
    sendRequest = () -> {};
  }

  @Override
  public void sendMessage(R message) {
    int size = EncodedAnswer.sizeOf(message);
    if (size > ClientAccount.SMALL_BYTES) {
      check(chargedInQueue >= size, "a response that waited for the connection's thread");
    }
    hasResponded = true;
    if (unreadBytes == 0 && reads) {
      life.plan(readNanos, this::readSome);
    }
    unreadBytes += size;
    buffer.set(unreadBytes);
  }

  private void readSome() {
    whileOpen(
        () -> {
          unreadBytes = Math.max(0, unreadBytes - WINDOW_BYTES);
          buffer.set(unreadBytes);
          if (unreadBytes > 0) {
            life.plan(readNanos, this::readSome);
          }
          if (isReady()) {
            listener().onReady();
          }
          completeIfRead();
        });
  }

  @Override
  public void close(Status status, Metadata trailers) {
    closed = true;
    world.count("greedy calls that ended with " + status.getCode());
    whileOpen(this::completeIfRead);
  }

  private void completeIfRead() {
    if (closed && unreadBytes == 0) {
      buffer.close();
      end();
    }
  }

  @Override
  void disconnected() {
    if (isEnded()) {
      return;
    }
    world.count(account.isClosed() ? "greedy calls evicted" : "greedy calls canceled");
    if (hasResponded
        && !closed
        && getMethodDescriptor().getFullMethodName().matches(".*/(Watch|Observe)")) {
      // The hub runs this before it learns of the end.
      life.core()
          .watch()
          .afterQueuedRequests(() -> check(account.heldBytes() > 0, "a key in the watch hub"));
    }
    cancelled = true;
    buffer.close();
    end();
  }

  @Override
  public boolean isReady() {
    return unreadBytes < WINDOW_BYTES;
  }

  @Override
  public boolean isCancelled() {
    return cancelled;
  }

  @Override
  public void execute(Runnable task) {
    enqueue(
        () -> {
          check(heldByCall() > 0, "a queued task");
          task.run();
        });
  }

  @Override
  public void executeInTurn(Runnable task) {
    execute(
        () -> {
          chargedInQueue = heldByCall();
          task.run();
          chargedInQueue = Long.MAX_VALUE;
        });
  }

  /** Timers of the budget use this thread too, so they are not checked. */
  @Override
  public void schedule(long millis, Runnable task) {
    life.plan(millis * MILLISECOND, () -> enqueue(task));
  }

  private long heldByCall() {
    return account.heldBytes() - (isEnded() ? 0 : unreadBytes);
  }

  private void whileOpen(Runnable event) {
    enqueue(
        () -> {
          if (!isEnded()) {
            event.run();
          }
        });
  }

  private void enqueue(Runnable task) {
    tasks.add(task);
    life.plan(
        chance.happens(0.02) ? chance.delay(100 * MILLISECOND) : life.pace().beforeCall(),
        () -> {
          if (stepsLeft-- == 0) {
            disconnected();
          }
          tasks.remove().run();
        });
  }

  private void check(boolean isCharged, String what) {
    if (!isCharged) {
      throw new SimulationFailure(
          INVARIANT,
          "%s did not charge %s for %s"
              .formatted(life.member().name(), getMethodDescriptor().getFullMethodName(), what));
    }
  }
}
