package dev.keelson.examples.worker;

import dev.keelson.client.Bytes;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.KeelsonException;
import dev.keelson.client.KeyValue;
import dev.keelson.client.Put;
import dev.keelson.client.Txn;
import dev.keelson.client.recipe.Election;
import dev.keelson.client.recipe.Leadership;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/**
 * A worker that processes numbered jobs in order and exactly once, while other workers are on
 * standby for failover.
 *
 * <p>The worker writes each result and its job number in one transaction that is conditional on its
 * leadership. A worker that was paused and replaced without noticing therefore cannot repeat a job.
 */
public final class Worker implements AutoCloseable {
  private static final Logger LOG = System.getLogger(Worker.class.getName());
  private static final String DONE = "work/done";
  private static final long PAUSE_NANOS = 20_000_000;

  private final KeelsonClient client;
  private final String name;
  private final Duration ttl;
  private final Thread thread;
  private volatile boolean stopped;

  /**
   * Starts the worker, as the leader or on standby.
   *
   * @param client a dedicated client, which is closed with the worker
   * @param ttl the maximum time until a crash is detected
   */
  public Worker(KeelsonClient client, String name, Duration ttl) {
    this.client = client;
    this.name = name;
    this.ttl = ttl;
    this.thread = Thread.ofVirtual().name("worker-" + name).start(this::live);
  }

  private void live() {
    while (!stopped) {
      try (var session = client.leases().keep(ttl);
          var leadership = new Election(client, "work/leader").campaign(session, Bytes.of(name))) {
        work(leadership);
      } catch (KeelsonException e) {
        LOG.log(Level.INFO, "{0} is returning to standby: {1}", name, e.getMessage());
        LockSupport.parkNanos(PAUSE_NANOS);
      } catch (InterruptedException e) {
        return;
      }
    }
  }

  private void work(Leadership leadership) {
    while (!stopped && leadership.isLeading()) {
      Optional<KeyValue> last = client.kv().get(DONE);
      long job = last.map(done -> Long.parseLong(done.text())).orElse(0L) + 1;
      long seen = last.map(KeyValue::modRevision).orElse(0L);
      var _ =
          leadership
              .ownership()
              .run(
                  Txn.when(DONE)
                      .modRevisionIs(seen)
                      .then(
                          Put.of(DONE, Long.toString(job)),
                          Put.of("work/jobs/%06d".formatted(job), name)));
      LockSupport.parkNanos(PAUSE_NANOS);
    }
  }

  /** Simulates a crash. Another worker takes over when this worker's lease expires. */
  public void crash() {
    stopped = true;
    client.close();
    thread.interrupt();
  }

  /** Resigns, so that another worker takes over immediately. */
  @Override
  public void close() {
    stopped = true;
    thread.interrupt();
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    client.close();
  }
}
