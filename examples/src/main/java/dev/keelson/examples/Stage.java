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

/** The environment of an example: a cluster, and the output. */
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

  /** The cluster, to kill its members. */
  public EmbeddedCluster cluster() {
    return cluster;
  }

  /** Creates a client for one of the example's processes, which must close it. */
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

  /** Kills the leader of the store's cluster; another member takes over. */
  public void killLeader() {
    int leader = cluster.awaitLeader();
    say("member " + leader + " of the store leads, and is killed");
    cluster.kill(leader);
  }

  /** Waits until the condition is true; long enough for every lease and election. */
  public void await(String what, Callable<Boolean> condition) throws Exception {
    boolean come = waitFor(condition, LOOK);
    if (!come) {
      throw new IllegalStateException("waited in vain: " + what);
    }
    say(what);
  }

  /**
   * Repeats a change until the store has certainly made it. It must have the same effect when it is
   * made twice.
   */
  public void surely(Runnable change) throws Exception {
    boolean done =
        waitFor(
            () -> {
              change.run();
              return true;
            },
            LOOK);
    if (!done) {
      throw new IllegalStateException("the store did not answer in time");
    }
  }

  /** Whether the condition comes true within two minutes, with such pauses between two looks. */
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
        throw new InterruptedException("the example ends");
      }
    }
    return false;
  }
}
