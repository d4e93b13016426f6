package dev.keelson.examples.orchestrator;

import dev.keelson.client.KeyValue;

/** The key layout of the orchestrator. */
final class Keys {
  /** {@code apps/<application>}: the desired number of replicas. */
  static final String APPS = "apps/";

  /** {@code agents/<agent>}: exists while the agent is alive. */
  static final String AGENTS = "agents/";

  /** {@code tasks/<application>/<replica>}: the agent that the task is assigned to. */
  static final String TASKS = "tasks/";

  /** {@code running/<application>/<replica>}: the agent that runs the task, while it is running. */
  static final String RUNNING = "running/";

  static final String CONTROLLER = "controller";

  private Keys() {}

  /** Returns the key without its prefix. */
  static String name(String prefix, KeyValue stored) {
    return stored.key().utf8().substring(prefix.length());
  }
}
