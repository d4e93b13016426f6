package dev.keelson.examples.orchestrator;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;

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
   * Returns the steps for one application: remove its unwanted tasks, and assign its new tasks and
   * those of failed agents to the least loaded agents. Other tasks are not moved.
   *
   * @param agents the live agents
   * @param tasks the agent of each task of all applications, whether or not that agent is alive
   */
  public static List<Step> of(
      String application, long replicas, Set<String> agents, Map<String, String> tasks) {
    var steps = new ArrayList<Step>();
    var wanted = new TreeSet<String>();
    LongStream.range(0, replicas).forEach(replica -> wanted.add(application + "/" + replica));
    var load = new TreeMap<String, Integer>();
    agents.forEach(agent -> load.put(agent, 0));
    for (var task : new TreeMap<>(tasks).entrySet()) {
      if (applicationOf(task.getKey()).equals(application) && !wanted.contains(task.getKey())) {
        steps.add(new Step.Remove(task.getKey()));
      } else {
        load.computeIfPresent(task.getValue(), (_, count) -> count + 1);
      }
    }
    for (String task : wanted) {
      if (!load.isEmpty() && !agents.contains(tasks.getOrDefault(task, ""))) {
        String idlest = Collections.min(load.entrySet(), Map.Entry.comparingByValue()).getKey();
        steps.add(new Step.Assign(task, idlest));
        load.merge(idlest, 1, Integer::sum);
      }
    }
    return List.copyOf(steps);
  }

  static String applicationOf(String task) {
    return task.substring(0, Math.max(0, task.lastIndexOf('/')));
  }
}
