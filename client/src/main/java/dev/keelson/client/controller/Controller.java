package dev.keelson.client.controller;

import static java.util.Objects.requireNonNull;

import dev.keelson.api.keys.EscapingLogger;
import dev.keelson.client.Bytes;
import dev.keelson.client.Codec;
import dev.keelson.client.Connection;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.KeyValue;
import dev.keelson.client.controller.Settings.Watched;
import dev.keelson.client.recipe.LeaderSelector;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Calls a {@link Reconciler} for each key under a prefix: at the start, after each change, after a
 * failure and periodically. One key is never reconciled by two workers at once. The controller
 * survives outages and compactions until it is closed. This class is thread-safe.
 *
 * <pre>{@code
 * var controller = Controller.of(client, "apps/", codec)
 *     .leader("leaders/apps")
 *     .watching("tasks/", task -> appOf(task))
 *     .workers(4)
 *     .start((key, app, context) -> {
 *       context.run(planFor(key, app));
 *       return Result.againIn(Duration.ofMinutes(1));
 *     });
 * }</pre>
 */
public final class Controller implements AutoCloseable {
  private static final long RESTART_PAUSE_MILLIS = 1_000;

  private final BooleanSupplier leading;
  private final Runnable stop;

  private Controller(BooleanSupplier leading, Runnable stop) {
    this.leading = leading;
    this.stop = stop;
  }

  /** Returns a builder for a controller of the keys under the prefix. */
  public static <V> Builder<V> of(KeelsonClient client, String prefix, Codec<V> codec) {
    return new Builder<>(client, Bytes.of(prefix), codec);
  }

  /**
   * Returns whether this controller is the leader, as far as it knows. A controller without an
   * election leads until it is closed.
   */
  public boolean isLeading() {
    return leading.getAsBoolean();
  }

  /**
   * Interrupts the reconcilers and resigns. Waits up to two seconds, also during an outage. A
   * reconciler that takes longer keeps the leadership until it returns. A timeout throws no
   * exception, and an interrupt of the caller does not end the wait.
   */
  @Override
  public void close() {
    stop.run();
  }

  private static Controller withoutElection(Settings<?> settings) {
    var stopped = new CompletableFuture<Void>();
    Thread thread = startDaemon("keelson-controller", () -> runTerms(settings, stopped));
    return new Controller(
        () -> !stopped.isDone(),
        () -> {
          thread.interrupt();
          Void unused = stopped.copy().completeOnTimeout(null, 2, TimeUnit.SECONDS).join();
        });
  }

  private static void runTerms(Settings<?> settings, CompletableFuture<Void> stopped) {
    try {
      while (true) {
        try {
          new Term<>(settings, Optional.empty()).run();
        } catch (RuntimeException e) {
          if (Thread.currentThread().isInterrupted()
              || settings.client().connection().state() == Connection.State.CLOSED) {
            return;
          }
          EscapingLogger.of(Controller.class)
              .log(Level.WARNING, "controller of {0} failed, retrying: {1}", settings.prefix(), e);
        }
        Thread.sleep(RESTART_PAUSE_MILLIS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // by close()
    } finally {
      stopped.complete(null);
    }
  }

  static Thread startDaemon(String name, Runnable work) {
    var thread = new Thread(work, name);
    thread.setDaemon(true);
    thread.start();
    return thread;
  }

  /**
   * A builder for {@link Controller}. This class is not thread-safe.
   *
   * @param <V> the type of the desired state
   */
  public static final class Builder<V> {
    private final KeelsonClient client;
    private final Bytes prefix;
    private final Codec<V> codec;
    private final List<Watched> watched = new ArrayList<>();
    private LeaderSelector.@Nullable Builder election;
    private int workers = 1;
    private Duration resync = Duration.ofMinutes(10);
    private Duration firstBackoff = Duration.ofMillis(100);
    private Duration maxBackoff = Duration.ofSeconds(30);
    private Optional<Duration> timeout = Optional.empty();

    private Builder(KeelsonClient client, Bytes prefix, Codec<V> codec) {
      this.client = client;
      this.prefix = prefix;
      this.codec = requireNonNull(codec, "codec");
    }

    /**
     * Reconciles only while this process leads the named election, and fences writes by that
     * leadership. Without an election, every instance reconciles every key.
     *
     * @throws IllegalArgumentException if the election's keys would be under the controller's
     *     prefix
     */
    public Builder<V> leader(String name) {
      return leader(LeaderSelector.of(client, name));
    }

    /**
     * Like {@link #leader(String)}, with a TTL or a value of your choice. The election must use the
     * same client and namespace as the controller, because writes go through the election's client.
     */
    public Builder<V> leader(LeaderSelector.Builder candidate) {
      if (Bytes.of(candidate.name() + "/").startsWith(prefix)) {
        throw new IllegalArgumentException(
            "election " + candidate.name() + " must be outside the controller's prefix " + prefix);
      }
      election = candidate;
      return this;
    }

    /**
     * Also watches another prefix. When a key there changes, the controller reconciles the owners
     * of its old and its new version.
     *
     * @param owner returns the key to reconcile, without the controller's prefix; if it throws, the
     *     failure is logged and the watched key is ignored
     * @throws IllegalArgumentException if the prefix overlaps one that is already watched
     */
    public Builder<V> watching(String other, Function<KeyValue, String> owner) {
      return watchingMany(other, stored -> List.of(owner.apply(stored)));
    }

    /** Like {@link #watching}, for watched keys that have no owner or several owners. */
    public Builder<V> watchingMany(String other, Function<KeyValue, Collection<String>> owners) {
      return watch(new Watched(Bytes.of(other), owners, false));
    }

    /** Like {@link #watching}, but each change reconciles all keys. */
    public Builder<V> watchingForAll(String other) {
      return watch(new Watched(Bytes.of(other), stored -> List.of(), true));
    }

    private Builder<V> watch(Watched next) {
      requireDisjoint(prefix, next.prefix());
      watched.forEach(earlier -> requireDisjoint(earlier.prefix(), next.prefix()));
      watched.add(next);
      return this;
    }

    /** With two caches of one key, a reconciler could read the one that has not seen its change. */
    private static void requireDisjoint(Bytes one, Bytes other) {
      if (one.startsWith(other) || other.startsWith(one)) {
        throw new IllegalArgumentException("watched prefixes overlap: " + one + " and " + other);
      }
    }

    /** Sets how many keys are reconciled at once, each on its own thread. The default is 1. */
    public Builder<V> workers(int count) {
      if (count < 1) {
        throw new IllegalArgumentException("workers must be at least 1: " + count);
      }
      workers = count;
      return this;
    }

    /** Sets how often all keys are reconciled without a change. The default is 10 minutes. */
    public Builder<V> resync(Duration interval) {
      resync = positive("resync interval", interval);
      return this;
    }

    /**
     * Sets the delay after a key's first failure, which doubles with each further failure up to the
     * maximum. The defaults are 100 ms and 30 seconds.
     */
    public Builder<V> backoff(Duration first, Duration max) {
      if (max.compareTo(positive("back-off", first)) < 0) {
        throw new IllegalArgumentException(
            "maximum back-off " + max + " must be at least the first, " + first);
      }
      firstBackoff = first;
      maxBackoff = max;
      return this;
    }

    /**
     * Interrupts a reconciler that takes longer than this, and retries its key with back-off. The
     * retry waits until the reconciler has returned. By default, there is no limit.
     */
    public Builder<V> timeout(Duration limit) {
      timeout = Optional.of(positive("reconcile timeout", limit));
      return this;
    }

    private static Duration positive(String what, Duration duration) {
      if (duration.isNegative() || duration.isZero()) {
        throw new IllegalArgumentException(what + " must be positive: " + duration);
      }
      return duration;
    }

    /** Starts the controller in the background. This method does not wait for the cluster. */
    public Controller start(Reconciler<V> reconciler) {
      requireNonNull(reconciler, "reconciler");
      var timing = new Settings.Timing(resync, firstBackoff, maxBackoff, timeout);
      var settings =
          new Settings<>(client, prefix, codec, reconciler, List.copyOf(watched), workers, timing);
      if (election == null) {
        return withoutElection(settings);
      }
      var selector = election.start(won -> new Term<>(settings, Optional.of(won)).run());
      return new Controller(selector::isLeading, selector::close);
    }
  }
}
