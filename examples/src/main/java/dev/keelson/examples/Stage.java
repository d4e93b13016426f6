package dev.keelson.examples;

import dev.keelson.client.KeelsonClient;
import dev.keelson.client.KeelsonException;
import dev.keelson.client.Tls;
import dev.keelson.embedded.EmbeddedCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/** The environment in which an example runs: a cluster and an output for progress messages. */
public final class Stage {
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final Duration CALL = Duration.ofSeconds(60);
  private static final Duration LOOK = Duration.ofMillis(20);

  private final EmbeddedCluster cluster;
  private final Consumer<String> listener;

  public Stage(EmbeddedCluster cluster, Consumer<String> listener) {
    this.cluster = cluster;
    this.listener = listener;
  }

  /** Returns the cluster, so that an example can inject faults. */
  public EmbeddedCluster cluster() {
    return cluster;
  }

  /**
   * Returns a new client for one of the example's simulated processes. The caller must close it.
   */
  public KeelsonClient client() {
    var builder = KeelsonClient.builder().endpoints(cluster.endpoints()).callTimeout(CALL);
    cluster
        .clientCertificate()
        .map(own -> Tls.trusting(own.authority()).showing(own.certificate(), own.key()))
        .ifPresent(builder::tls);
    return builder.build();
  }

  public void say(String text) {
    listener.accept(text);
  }

  /** Kills the cluster's leader, which causes a failover. */
  public void killLeader() {
    int leader = cluster.awaitLeader();
    say("killing the cluster's leader (member " + leader + ")");
    cluster.kill(leader);
  }

  /**
   * Waits until the condition is true and then prints its description. The timeout is long enough
   * for any lease expiry or election in the examples.
   */
  public void await(String what, Callable<Boolean> condition) throws Exception {
    boolean come = waitFor(condition, LOOK);
    if (!come) {
      throw new IllegalStateException("timed out waiting for: " + what);
    }
    say(what);
  }

  /** Retries a write until it succeeds. The write must be idempotent. */
  public void surely(Runnable change) throws Exception {
    boolean done =
        waitFor(
            () -> {
              change.run();
              return true;
            },
            LOOK);
    if (!done) {
      throw new IllegalStateException("timed out retrying a write");
    }
  }

  /**
   * Polls the condition at the given interval and returns whether it became true within two
   * minutes.
   */
  public static boolean waitFor(Callable<Boolean> condition, Duration pause) throws Exception {
    long deadline = System.nanoTime() + PATIENCE.toNanos();
    while (System.nanoTime() - deadline < 0) {
      try {
        if (condition.call()) {
          return true;
        }
      } catch (KeelsonException | IOException e) {
        // A member is down or an election is under way: try again.
        LockSupport.parkNanos(pause.toNanos());
      }
      LockSupport.parkNanos(pause.toNanos());
      if (Thread.interrupted()) {
        throw new InterruptedException("the example was interrupted");
      }
    }
    return false;
  }
}
