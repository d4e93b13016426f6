package dev.keelson.examples.kubernetes;

import dev.keelson.examples.Stage;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;

/** One measurement of a new control plane on new members: a deployment, then every fault. */
final class ControlPlaneTrial {
  /** With their defaults the controllers would create 20 pods a second, whatever the store is. */
  private static final List<String> UNTHROTTLED =
      List.of("--kube-api-qps=100", "--kube-api-burst=100");

  /** Writes that must succeed after a fault before the next one begins: those of a second. */
  private static final int CALM_WRITES = 50;

  /** Seldom enough to be no load of its own. */
  private static final Duration LOOK = Duration.ofMillis(200);

  private final StoreProcesses store;
  private final ControlPlane plane;
  private final Map<String, Double> figures = new LinkedHashMap<>();

  private ControlPlaneTrial(StoreProcesses store, ControlPlane plane) {
    this.store = store;
    this.plane = plane;
  }

  /**
   * Returns the figures by their titles.
   *
   * @param command starts a member of the store
   */
  static Map<String, Double> run(Programs programs, String command, int nodes, int pods)
      throws Exception {
    try (var store = new StoreProcesses(command);
        var scratch = Scratch.create();
        var plane = new ControlPlane(programs, scratch)) {
      var trial = new ControlPlaneTrial(store, plane);
      trial.start();
      var names = IntStream.range(0, nodes).mapToObj(number -> "node-" + number).toList();
      try (var _ = new PretendedNodes(plane.api(), names);
          var probe = new WriteProbe(plane.api())) {
        trial.deploy(probe, nodes, pods);
        for (var fault : StoreFault.values()) {
          trial.suffer(fault, probe);
        }
      }
      return trial.figures;
    }
  }

  private void start() throws Exception {
    for (int member = 0; member < StoreProcesses.COUNT; member++) {
      store.start(member);
    }
    await("the members serve", store::allServe);
    plane.startApiServer(store.endpoints(), List.of());
    await("the API server is ready", plane::isReady);
    plane.startControllers(UNTHROTTLED);
  }

  private void deploy(WriteProbe probe, int nodes, int pods) throws Exception {
    String lastNode = "/api/v1/nodes/node-" + (nodes - 1);
    await("the nodes are there", () -> plane.api().get(lastNode).has("status"));
    long began = System.nanoTime();
    var cpuBefore = store.cpuTime();
    plane
        .kubectl()
        .run(List.of("create", "deployment", "web", "--image=web", "--replicas=" + pods));
    await(pods + " pods are ready", () -> plane.readyPods("web") == pods);
    figures.put("until all pods are ready, s", (System.nanoTime() - began) / 1e9);
    figures.put(
        "p99 of the API server's writes meanwhile, ms",
        WriteProbe.p99Millis(probe.writes(), began));
    figures.put(
        "CPU time of the store meanwhile, s", store.cpuTime().minus(cpuBefore).toMillis() / 1e3);
  }

  private void suffer(StoreFault fault, WriteProbe probe) throws Exception {
    await("a member leads", () -> store.leader().isPresent());
    int leader = store.leader().orElseThrow();
    long began = System.nanoTime();
    fault.inflict(store, leader, this::awaitMembers);
    awaitMembers();
    long healed = System.nanoTime();
    await(
        "writes go on",
        () ->
            probe.writes().stream().filter(write -> write.began() - healed > 0).count()
                >= CALM_WRITES);
    figures.put(
        "no write while " + fault.title() + ", ms",
        WriteProbe.longestGapMillis(probe.writes(), began));
  }

  private void awaitMembers() throws Exception {
    await("the members serve again", store::allServe);
  }

  private static void await(String what, Callable<Boolean> condition) throws Exception {
    if (!Stage.waitFor(condition, LOOK)) {
      throw new IOException("waited in vain: " + what);
    }
  }
}
