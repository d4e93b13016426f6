package dev.keelson.examples.orchestrator;

import dev.keelson.client.ClientClosedException;
import dev.keelson.client.Codec;
import dev.keelson.client.Delete;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.KeelsonException;
import dev.keelson.client.KeptLease;
import dev.keelson.client.Put;
import dev.keelson.client.Txn;
import dev.keelson.client.controller.Controller;
import dev.keelson.client.controller.Result;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/**
 * An agent that runs the tasks assigned to it. In this example, running a task means writing a key.
 *
 * <p>All of the agent's keys are attached to one lease. Its tasks survive an outage that is shorter
 * than the lease. If the lease is lost, the tasks stop, and the agent restarts with a new lease.
 */
final class Agent {
  private Agent() {}

  /** Runs an agent until its client is closed. */
  static void run(KeelsonClient client, String name, Duration ttl) {
    while (true) {
      try (var lease = client.leases().keep(ttl);
          var _ = followTasks(client, name, lease)) {
        var _ = client.kv().run(Put.of(Keys.AGENTS + name, "alive").withLease(lease.id()));
        var _ = lease.ended().toCompletableFuture().join();
      } catch (ClientClosedException _) {
        return;
      } catch (KeelsonException e) {
        System.getLogger(Agent.class.getName())
            .log(Level.INFO, "{0} is restarting with a new lease: {1}", name, e.getMessage());
        LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
      }
    }
  }

  /** A task starts only while it is assigned to this agent and no other agent runs it. */
  private static Controller followTasks(KeelsonClient client, String name, KeptLease lease) {
    return Controller.of(client, Keys.TASKS, Codec.UTF8)
        .watching(Keys.RUNNING, running -> Keys.name(Keys.RUNNING, running))
        .start(
            (task, agent, context) -> {
              String key = Keys.RUNNING + task;
              context.run(
                  agent.equals(Optional.of(name))
                      ? Txn.when(key).isAbsent().then(Put.of(key, name).withLease(lease.id()))
                      : Txn.when(key).leaseIs(lease.id()).then(Delete.key(key)));
              return Result.done();
            });
  }
}
