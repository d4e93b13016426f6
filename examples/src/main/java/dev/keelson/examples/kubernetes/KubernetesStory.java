package dev.keelson.examples.kubernetes;

import dev.keelson.client.Get;
import dev.keelson.client.KeelsonClient;
import dev.keelson.examples.Stage;
import dev.keelson.examples.Story;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;

/** A deployment grows while the leader of the store is killed. */
final class KubernetesStory implements Story {
  private static final String PODS = "/registry/pods/default/";
  private static final int FIRST = 10;
  private static final int MORE = 30;

  private final ControlPlane plane;
  private final PretendedNodes nodes;

  /** For a control plane whose API server is ready. */
  KubernetesStory(ControlPlane plane, PretendedNodes nodes) {
    this.plane = plane;
    this.nodes = nodes;
  }

  @Override
  public void play(Stage stage) throws Exception {
    try (var client = stage.client()) {
      run(stage, "create", "deployment", "web", "--image=nginx", "--replicas=" + FIRST);
      stage.await(FIRST + " pods are ready", () -> plane.readyPods("web") == FIRST);

      stage.killLeader();
      run(stage, "scale", "deployment", "web", "--replicas=" + MORE);
      stage.await(MORE + " pods are ready", () -> plane.readyPods("web") == MORE);
      stage.cluster().restore();
      stage.say("the killed member has restarted");

      stage.await(
          "nothing was missed: a watch opened before the failover reported the last change of each"
              + " pod",
          () -> nodes.pods("default").equals(stored(client)));
      run(stage, "get", "nodes,deployments");
    }
  }

  private void run(Stage stage, String... arguments) throws Exception {
    var said = new AtomicReference<>("");
    stage.await(
        "$ kubectl " + String.join(" ", arguments),
        () -> {
          plane.requireAlive();
          said.set(plane.kubectl().run(List.of(arguments)));
          return true;
        });
    stage.say(said.get());
  }

  /** What the store itself holds: each pod with the revision of its last change. */
  private static Map<String, Long> stored(KeelsonClient client) {
    var pods = new TreeMap<String, Long>();
    try (var all = client.kv().stream(Get.prefix(PODS))) {
      all.forEach(pod -> pods.put(pod.key().utf8().substring(PODS.length()), pod.modRevision()));
    }
    return pods;
  }
}
