package dev.keelson.examples.orchestrator;

import dev.keelson.client.Bytes;
import dev.keelson.client.Codec;
import dev.keelson.client.Delete;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.KeelsonException;
import dev.keelson.client.KeptLease;
import dev.keelson.client.KeyRange;
import dev.keelson.client.Put;
import dev.keelson.client.Txn;
import dev.keelson.client.cache.Cache;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.locks.LockSupport;

/**
 * An agent that runs the tasks assigned to it. In this example, running a task means writing a key.
 *
 * <p>All of the agent's keys are attached to one lease. If the lease is lost, the agent stops all
 * tasks, because they may have been reassigned, and restarts with a new lease.
 */
public final class Agent implements AutoCloseable {
  private static final Logger LOG = System.getLogger(Agent.class.getName());
  private static final long LOOK_NANOS = 50_000_000;

  private final KeelsonClient client;
  private final String name;
  private final Duration ttl;
  private final Thread thread;
  private volatile boolean stopped;
  private volatile Set<String> running = Set.of();

  /**
   * Starts the agent.
   *
   * @param client a dedicated client, which is closed with the agent
   * @param ttl the maximum time until a crash is detected
   */
  public Agent(KeelsonClient client, String name, Duration ttl) {
    this.client = client;
    this.name = name;
    this.ttl = ttl;
    this.thread = Thread.ofVirtual().name("agent-" + name).start(this::live);
  }

  /** Returns the tasks that this agent is currently running. */
  public Set<String> running() {
    return running;
  }

  private void live() {
    while (!stopped) {
      try (var lease = client.leases().keep(ttl);
          var tasks = Cache.of(client, KeyRange.prefix(Keys.TASKS), Codec.UTF8).start()) {
        var _ = client.kv().run(Put.of(Keys.AGENTS + name, "alive").withLease(lease.id()));
        while (!stopped && lease.isAlive() && tasks.isFollowing()) {
          become(mine(tasks.snapshot()), lease);
          LockSupport.parkNanos(LOOK_NANOS);
        }
      } catch (KeelsonException e) {
        LOG.log(Level.INFO, "{0} is restarting with a new lease: {1}", name, e.getMessage());
        LockSupport.parkNanos(LOOK_NANOS);
      } finally {
        running = Set.of();
      }
    }
  }

  private Set<String> mine(Map<Bytes, String> tasks) {
    var mine = new TreeSet<String>();
    tasks.forEach(
        (key, agent) -> {
          if (agent.equals(name)) {
            mine.add(key.utf8().substring(Keys.TASKS.length()));
          }
        });
    return mine;
  }

  private void become(Set<String> wanted, KeptLease lease) {
    var now = new TreeSet<>(running);
    for (String task : wanted) {
      if (!now.contains(task) && begins(task, lease)) {
        now.add(task);
      }
    }
    for (String task : running) {
      if (!wanted.contains(task)) {
        now.remove(task);
        running = Set.copyOf(now);
        ends(task);
      }
    }
    running = Set.copyOf(now);
  }

  /** Starts a task, but only while it is assigned to this agent and no other one runs it. */
  private boolean begins(String task, KeptLease lease) {
    return client
        .kv()
        .run(
            Txn.when(Keys.TASKS + task)
                .valueIs(name)
                .and(Keys.RUNNING + task)
                .isAbsent()
                .then(Put.of(Keys.RUNNING + task, name).withLease(lease.id())))
        .succeeded();
  }

  private void ends(String task) {
    var _ =
        client
            .kv()
            .run(Txn.when(Keys.RUNNING + task).valueIs(name).then(Delete.key(Keys.RUNNING + task)));
  }

  /** Simulates a crash. The agent's tasks are reassigned when its lease expires. */
  public void crash() {
    stopped = true;
    client.close();
    LockSupport.unpark(thread);
  }

  /** Stops the agent and revokes its lease, so that its tasks are reassigned immediately. */
  @Override
  public void close() {
    stopped = true;
    LockSupport.unpark(thread);
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    client.close();
  }
}
