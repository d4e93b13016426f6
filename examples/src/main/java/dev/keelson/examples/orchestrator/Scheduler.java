package dev.keelson.examples.orchestrator;

import static java.util.stream.Collectors.toMap;

import dev.keelson.client.Bytes;
import dev.keelson.client.Codec;
import dev.keelson.client.Condition;
import dev.keelson.client.Delete;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.KeyValue;
import dev.keelson.client.Put;
import dev.keelson.client.Txn;
import dev.keelson.client.controller.Context;
import dev.keelson.client.controller.Controller;
import dev.keelson.client.controller.Result;
import dev.keelson.client.recipe.LeaderSelector;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/** Assigns every desired task to a live agent. One instance leads, and the others stand by. */
final class Scheduler {
  private Scheduler() {}

  static Controller start(KeelsonClient client, String name, Duration ttl) {
    return Controller.of(client, Keys.APPS, Codec.LONG)
        .leader(LeaderSelector.of(client, Keys.CONTROLLER).value(Bytes.of(name)).ttl(ttl))
        .watching(Keys.TASKS, task -> Plan.applicationOf(Keys.name(Keys.TASKS, task)))
        .watchingForAll(Keys.AGENTS)
        .start(Scheduler::reconcile);
  }

  private static Result reconcile(String app, Optional<Long> replicas, Context context) {
    var agents = read(context, Keys.AGENTS).keySet();
    var tasks = read(context, Keys.TASKS);
    for (var step : Plan.of(app, replicas.orElse(0L), agents, tasks)) {
      // If the cache is behind, a condition fails, and the missing change triggers another call.
      String key = Keys.TASKS + step.task();
      String seen = tasks.get(step.task());
      var unchanged = seen == null ? Txn.when(key).isAbsent() : Txn.when(key).valueIs(seen);
      context.run(
          switch (step) {
            case Plan.Step.Assign(_, String agent) ->
                unchanged.and(Condition.on(Keys.AGENTS + agent).exists()).then(Put.of(key, agent));
            case Plan.Step.Remove _ -> unchanged.then(Delete.key(key));
          });
    }
    return Result.done();
  }

  private static Map<String, String> read(Context context, String prefix) {
    return context.list(prefix).stream()
        .collect(toMap(kv -> Keys.name(prefix, kv), KeyValue::text));
  }
}
