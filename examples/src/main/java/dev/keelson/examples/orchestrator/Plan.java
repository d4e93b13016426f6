package dev.keelson.examples.orchestrator;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Computes the steps that lead from the actual state to the desired state, without side effects.
 */
public final class Plan {
  private Plan() {}

  /** A change to one task. */
  public sealed interface Step {
    String task();

    /** Assigns a new task, or a task of a failed agent, to the given agent. */
    record Assign(String task, String agent) implements Step {}

    /** Removes a task that is no longer desired. */
    record Remove(String task) implements Step {}
  }

  /**
   * Returns the steps that remove unwanted tasks, and assign new tasks and the tasks of failed
   * agents to the least loaded agents. Other tasks are not moved.
   *
   * @param wanted the desired number of replicas, by application name
   * @param agents the live agents
   * @param tasks the agent to which each task is assigned, whether or not that agent is alive
   */
  public static List<Step> of(
      Map<String, Integer> wanted, Set<String> agents, Map<String, String> tasks) {
    var steps = new ArrayList<Step>();
    Set<String> names = names(wanted);
    tasks.keySet().stream()
        .filter(task -> !names.contains(task))
        .sorted()
        .forEach(task -> steps.add(new Step.Remove(task)));
    Map<String, Integer> load = load(names, agents, tasks);
    for (String task : names) {
      if (!load.isEmpty() && !agents.contains(tasks.getOrDefault(task, ""))) {
        String idlest = idlest(load);
        steps.add(new Step.Assign(task, idlest));
        load.merge(idlest, 1, Integer::sum);
      }
    }
    return List.copyOf(steps);
  }

  private static Set<String> names(Map<String, Integer> wanted) {
    var names = new TreeSet<String>();
    wanted.forEach(
        (application, replicas) -> {
          for (int replica = 0; replica < replicas; replica++) {
            names.add(application + "/" + replica);
          }
        });
    return names;
  }

  private static Map<String, Integer> load(
      Set<String> names, Set<String> agents, Map<String, String> tasks) {
    var load = new TreeMap<String, Integer>();
    agents.forEach(agent -> load.put(agent, 0));
    tasks.forEach(
        (task, agent) -> {
          if (names.contains(task)) {
            load.computeIfPresent(agent, (_, count) -> count + 1);
          }
        });
    return load;
  }

  private static String idlest(Map<String, Integer> load) {
    return load.entrySet().stream()
        .min(
            Map.Entry.<String, Integer>comparingByValue().thenComparing(Map.Entry.comparingByKey()))
        .map(Map.Entry::getKey)
        .orElseThrow();
  }
}
