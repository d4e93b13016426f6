package dev.keelson.machine.work;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** A worker with a thread of its own, named after its work. */
final class WorkerThread implements Worker {
  /** Between two looks of a thread that waits for this one: rare, and only while it is busy. */
  private static final long LOOK_NANOS = 100_000;

  private final Doorbell bell = new Doorbell();
  private final BooleanSupplier mustStayAwake = this::mustStayAwake;
  private final Thread.Builder builder;
  private volatile @Nullable Thread thread;

  /** 0 for no limit. */
  private final long closeMillis;

  private @Nullable Round started;
  private volatile boolean open = true;
  private volatile boolean ended;

  WorkerThread(String name) {
    this.builder = Thread.ofPlatform().name(name);
    this.closeMillis = 0;
  }

  /** See {@link Workers#abandonable}. */
  WorkerThread(String name, Duration closeTimeout) {
    this.builder = Thread.ofPlatform().name(name).daemon();
    this.closeMillis = Math.max(1, closeTimeout.toMillis());
  }

  @Override
  public void start(Round round) {
    started = round;
    var created = builder.unstarted(this::run);
    thread = created;
    ThreadPool.start(created);
  }

  @Override
  public void wake() {
    bell.ring();
  }

  @Override
  public boolean awaitRound() {
    if (!ended) {
      pause(this);
    }
    return !ended;
  }

  /** The caller is not interrupted here: what it waits for cannot be left half done. */
  static void pause(Worker awaited) {
    boolean interrupted = Thread.interrupted();
    LockSupport.parkNanos(awaited, LOOK_NANOS);
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void close() {
    open = false;
    bell.ring();
    boolean interrupted = false;
    var running = thread;
    while (running != null && running.isAlive()) {
      try {
        running.join(closeMillis);
        break;
      } catch (InterruptedException e) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  @SuppressWarnings("IllegalCatch") // whatever it is ends the member
  private void run() {
    var round = round();
    try {
      while (open) {
        if (round.gathersLoad()) {
          LowPriority.letOthersRun(); // they have more work for the next round
        }
        bell.await(round.run(), mustStayAwake);
      }
      round.end();
    } catch (Throwable cause) {
      ended = true;
      round.failed(cause);
    } finally {
      ended = true;
    }
  }

  private Round round() {
    return requireNonNull(started, "the worker has not started");
  }

  private boolean mustStayAwake() {
    return !open || round().hasWork();
  }
}
