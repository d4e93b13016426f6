package dev.keelson.examples;

import static java.util.Objects.requireNonNull;

import dev.keelson.embedded.EmbeddedCluster;
import dev.keelson.examples.kubernetes.KubernetesExample;
import dev.keelson.examples.orchestrator.OrchestratorStory;
import dev.keelson.examples.registry.RegistryStory;
import dev.keelson.examples.settings.SettingsStory;
import dev.keelson.examples.worker.WorkerStory;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Runs an example against a three-member cluster in this JVM. */
public final class Main {
  private static final int USAGE = 2;

  private Main() {}

  static Map<String, Story> stories() {
    return new TreeMap<>(
        Map.of(
            "registry", new RegistryStory(),
            "worker", new WorkerStory(),
            "settings", new SettingsStory(),
            "orchestrator", new OrchestratorStory()));
  }

  /** Runs the example that the first argument names. */
  public static void main(String[] arguments) throws Exception {
    if (arguments.length > 0 && arguments[0].equals(KubernetesExample.NAME)) {
      var rest = List.of(arguments).subList(1, arguments.length);
      System.exit(KubernetesExample.run(rest, Path.of(System.getProperty("keelson.root", "."))));
    }
    Map<String, Story> stories = stories();
    if (arguments.length != 1 || !stories.containsKey(arguments[0])) {
      System.err.println(
          "usage: ./keelson example kubernetes|" + String.join("|", stories.keySet()));
      System.exit(USAGE);
    }
    try (var cluster = EmbeddedCluster.start(3)) {
      var stage = new Stage(cluster, System.out::println);
      stage.say("started a three-member cluster at " + String.join(", ", cluster.endpoints()));
      requireNonNull(stories.get(arguments[0])).play(stage);
      stage.say("done");
    }
  }
}
