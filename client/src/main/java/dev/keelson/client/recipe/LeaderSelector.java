package dev.keelson.client.recipe;

import static java.util.Objects.requireNonNull;

import dev.keelson.api.keys.EscapingLogger;
import dev.keelson.client.Bytes;
import dev.keelson.client.Claim;
import dev.keelson.client.ClientClosedException;
import dev.keelson.client.Connection;
import dev.keelson.client.Deadline;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.KeelsonException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs a task whenever this process is the leader of an {@link Election}, and campaigns again after
 * every term, outage or failure until it is closed. This class is thread-safe.
 *
 * <p>The task runs on its own daemon thread, which is interrupted when the leadership is lost. The
 * selector resigns when the task returns or throws, and never runs two tasks at once. A paused
 * process may still act after it has lost the leadership, so guard writes with {@link
 * Leadership#ownership()}.
 */
public final class LeaderSelector implements AutoCloseable {
  private static final Logger LOG = EscapingLogger.of(LeaderSelector.class);
  private static final long FAILURE_PAUSE_MILLIS = 1_000;

  private final KeelsonClient client;
  private final String name;
  private final Contender contender;
  private final Bytes value;
  private final Task task;
  private final Thread campaigner;
  private final CountDownLatch closed = new CountDownLatch(1);
  private final CompletableFuture<Void> stopped = new CompletableFuture<>();
  private volatile @Nullable Leadership current;

  /** The work of one term. */
  @FunctionalInterface
  public interface Task {
    /** Leads until the thread is interrupted. Returning resigns. */
    void lead(Leadership leadership) throws Exception;
  }

  /** A builder for {@link LeaderSelector}. This class is not thread-safe. */
  public static final class Builder {
    private final KeelsonClient client;
    private final String name;
    private Bytes value = Bytes.EMPTY;
    private Duration ttl = Contender.DEFAULT_TTL;

    private Builder(KeelsonClient client, String name) {
      this.client = client;
      this.name = name;
    }

    /** Returns the name of the election. */
    public String name() {
      return name;
    }

    /** Sets the value that observers of the election see, such as this instance's address. */
    public Builder value(Bytes identity) {
      value = requireNonNull(identity, "identity");
      return this;
    }

    /** Sets how long a crashed leader keeps the leadership. The default is 15 seconds. */
    public Builder ttl(Duration leaseTtl) {
      ttl = Contender.checkTtl(leaseTtl);
      return this;
    }

    /** Starts to campaign in the background. This method does not wait for the cluster. */
    public LeaderSelector start(Task task) {
      var selector = new LeaderSelector(this, task);
      selector.campaigner.start();
      return selector;
    }
  }

  private LeaderSelector(Builder builder, Task task) {
    this.client = builder.client;
    this.name = builder.name;
    this.contender =
        new Contender(client, QueuedSession.Kind.exclusive(Bytes.of(name)), builder.ttl);
    this.value = builder.value;
    this.task = requireNonNull(task, "task");
    this.campaigner = daemon("keelson-campaign", this::campaign);
  }

  /** Returns a builder for a candidate in the election of the given name. */
  public static Builder of(KeelsonClient client, String name) {
    return new Builder(client, name);
  }

  /** Returns the current leadership of this process, as far as it knows. */
  public Optional<Leadership> leadership() {
    return Optional.ofNullable(current).filter(Leadership::isLeading);
  }

  /** Returns whether this process is the leader, as far as it knows. */
  public boolean isLeading() {
    return leadership().isPresent();
  }

  private void campaign() {
    try {
      while (closed.getCount() > 0 && client.connection().state() != Connection.State.CLOSED) {
        boolean failed;
        try (Claim owner = contender.enter(value, Deadline.never()).orElseThrow()) {
          failed = lead(owner);
        } catch (ClientClosedException e) {
          return;
        } catch (KeelsonException e) {
          failed = true;
          if (closed.getCount() > 0) {
            LOG.log(
                Level.WARNING, "failed to campaign in {0}, retrying: {1}", name, e.getMessage());
          }
        }
        if (failed && closed.await(FAILURE_PAUSE_MILLIS, TimeUnit.MILLISECONDS)) {
          return;
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // by close()
    } finally {
      stopped.complete(null);
    }
  }

  /** Returns once the task has ended, and whether it failed. */
  private boolean lead(Claim owner) throws InterruptedException {
    var leadership = new Leadership(owner);
    var over = new CountDownLatch(1);
    var failed = new CompletableFuture<Boolean>();
    owner.releaseAfter(failed);
    owner.onLoss(over::countDown);
    var unused = failed.thenRun(over::countDown);
    Thread worker = daemon("keelson-leader", () -> run(leadership, failed));
    current = leadership;
    worker.start();
    try {
      over.await();
    } finally {
      current = null;
      worker.interrupt();
      // Resigning earlier would let the next leader run together with this task.
      Boolean unusedResult = failed.join();
    }
    return failed.join();
  }

  @SuppressWarnings("IllegalCatch") // no failure of the task may end the campaign
  private void run(Leadership leadership, CompletableFuture<Boolean> failed) {
    try {
      task.lead(leadership);
      failed.complete(false);
    } catch (Exception e) {
      // An OwnershipLostException may concern another lock, so it does not prove a loss.
      boolean lost = !isLeading();
      if (!lost) {
        LOG.log(Level.WARNING, "the leader task of " + name + " failed; resigning", e);
      }
      failed.complete(!lost);
    } finally {
      failed.complete(true);
    }
  }

  private static Thread daemon(String name, Runnable work) {
    var thread = new Thread(work, name);
    thread.setDaemon(true);
    return thread;
  }

  /**
   * Interrupts the task and stops campaigning. Waits up to two seconds for the task to end and for
   * the resignation. A task that takes longer keeps the leadership until it ends. A timeout throws
   * no exception, and an interrupt of the caller does not end the wait.
   */
  @Override
  public void close() {
    closed.countDown();
    campaigner.interrupt();
    Void unused = stopped.copy().completeOnTimeout(null, 2, TimeUnit.SECONDS).join();
  }
}
