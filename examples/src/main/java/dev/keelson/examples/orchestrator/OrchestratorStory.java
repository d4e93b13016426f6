package dev.keelson.examples.orchestrator;

import static java.util.Objects.requireNonNull;

import dev.keelson.client.Get;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.controller.Controller;
import dev.keelson.examples.Stage;
import dev.keelson.examples.Story;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Three agents and two controllers keep the desired tasks running while an agent, the leading
 * controller and a cluster member crash.
 */
public final class OrchestratorStory implements Story {
  private static final Duration TTL = Duration.ofSeconds(5);

  @Override
  public void play(Stage stage) throws Exception {
    // Each simulated process has its own client. Closing the client crashes the process.
    Map<String, KeelsonClient> processes = new HashMap<>();
    Map<String, Controller> controllers = new HashMap<>();
    for (String name : List.of("agent-1", "agent-2", "agent-3")) {
      var own = processes.computeIfAbsent(name, _ -> stage.client());
      Thread.ofVirtual().name(name).start(() -> Agent.run(own, name, TTL));
    }
    for (String name : List.of("controller-1", "controller-2")) {
      var own = processes.computeIfAbsent(name, _ -> stage.client());
      controllers.put(name, Scheduler.start(own, name, TTL));
    }
    try (var client = stage.client()) {
      play(stage, client, processes, controllers);
    } finally {
      controllers.values().forEach(Controller::close);
      processes.values().forEach(KeelsonClient::close);
    }
  }

  private static void play(
      Stage stage,
      KeelsonClient client,
      Map<String, KeelsonClient> processes,
      Map<String, Controller> controllers)
      throws Exception {
    stage.surely(() -> client.kv().put(Keys.APPS + "web", "4"));
    stage.surely(() -> client.kv().put(Keys.APPS + "batch", "2"));
    stage.await(
        "4 web tasks and 2 batch tasks are running", () -> runs(client, 4, 2, processes.keySet()));

    requireNonNull(processes.remove("agent-2")).close();
    stage.say("agent-2 crashed");
    stage.await(
        "the tasks of agent-2 moved to the other two agents",
        () -> runs(client, 4, 2, processes.keySet()));

    String leader = awaitLeader(stage, controllers);
    requireNonNull(processes.remove(leader)).close();
    stage.say(leader + " was the leading controller and crashed");
    stage.killLeader();
    stage.surely(() -> client.kv().put(Keys.APPS + "web", "6"));
    stage.await(
        "the standby controller took over and scaled web to 6 tasks",
        () -> runs(client, 6, 2, processes.keySet()));

    stage.surely(() -> client.kv().delete(Keys.APPS + "batch"));
    stage.surely(() -> client.kv().put(Keys.APPS + "web", "1"));
    stage.await(
        "web was scaled down to 1 task and batch was deleted",
        () -> runs(client, 1, 0, processes.keySet()));
  }

  private static String awaitLeader(Stage stage, Map<String, Controller> controllers)
      throws Exception {
    stage.await(
        "a controller was elected leader",
        () -> controllers.values().stream().anyMatch(Controller::isLeading));
    return controllers.entrySet().stream()
        .filter(controller -> controller.getValue().isLeading())
        .map(Map.Entry::getKey)
        .findFirst()
        .orElseGet(() -> controllers.keySet().iterator().next());
  }

  /**
   * Returns whether exactly the given numbers of tasks are running on their assigned, live agents.
   */
  private static boolean runs(KeelsonClient client, int web, int batch, Set<String> living) {
    Map<String, String> running = read(client, Keys.RUNNING);
    return running.equals(read(client, Keys.TASKS))
        && living.containsAll(running.values())
        && count(running, "web/") == web
        && count(running, "batch/") == batch
        && running.size() == web + batch;
  }

  private static long count(Map<String, String> tasks, String prefix) {
    return tasks.keySet().stream().filter(task -> task.startsWith(prefix)).count();
  }

  private static Map<String, String> read(KeelsonClient client, String prefix) {
    var found = new TreeMap<String, String>();
    try (var all = client.kv().stream(Get.prefix(prefix))) {
      all.forEach(kv -> found.put(Keys.name(prefix, kv), kv.text()));
    }
    return found;
  }
}
