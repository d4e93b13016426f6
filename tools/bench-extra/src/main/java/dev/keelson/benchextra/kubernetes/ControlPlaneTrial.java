package dev.keelson.benchextra.kubernetes;

import dev.keelson.bench.suite.Fault;
import dev.keelson.bench.suite.Members;
import dev.keelson.bench.suite.WriteProbe;
import dev.keelson.examples.Stage;
import dev.keelson.examples.kubernetes.Api;
import dev.keelson.examples.kubernetes.ControlPlane;
import dev.keelson.examples.kubernetes.PretendedNodes;
import dev.keelson.examples.kubernetes.Programs;
import dev.keelson.examples.kubernetes.Scratch;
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

  private static final String PROBES = "/api/v1/namespaces/default/configmaps";

  /** Enough that two updates seldom conflict. */
  private static final int PROBE_COUNT = 50;

  /** Seldom enough to be no load of its own. */
  private static final Duration POLL = Duration.ofMillis(200);

  private ControlPlaneTrial() {}

  /** Returns the figures by their titles. */
  static Map<String, Double> run(Programs programs, Members members, int nodes, int pods)
      throws Exception {
    var figures = new LinkedHashMap<String, Double>();
    try (var scratch = Scratch.create();
        var plane = new ControlPlane(programs, scratch)) {
      plane.startApiServer(members.endpoints(), List.of());
      await("the API server to be ready", POLL, plane::isReady);
      plane.startControllers(UNTHROTTLED);
      var names = IntStream.range(0, nodes).mapToObj(number -> "node-" + number).toList();
      try (var _ = new PretendedNodes(plane.api(), names);
          var probe = probe(plane.api())) {
        String lastNode = "/api/v1/nodes/" + names.getLast();
        await("the nodes to register", POLL, () -> plane.api().get(lastNode).has("status"));
        long began = System.nanoTime();
        var cpuBefore = members.cpuTime();
        plane
            .kubectl()
            .run(List.of("create", "deployment", "web", "--image=web", "--replicas=" + pods));
        await(pods + " pods to be ready", POLL, () -> plane.readyPods("web") == pods);
        figures.put("until all pods are ready, s", (System.nanoTime() - began) / 1e9);
        figures.put(
            "p99 of API server writes during the deployment, ms", probe.p99MillisSince(began));
        figures.put(
            "CPU time of the store during the deployment, s",
            members.cpuTime().minus(cpuBefore).toMillis() / 1e3);
        for (var fault : Fault.values()) {
          figures.put(
              "write outage when " + fault.title() + ", ms", fault.outageMillis(members, probe));
        }
      }
    }
    return figures;
  }

  private static WriteProbe probe(Api api) throws IOException, InterruptedException {
    for (int i = 0; i < PROBE_COUNT; i++) {
      api.create(PROBES, "{\"metadata\": {\"name\": \"probe-" + i + "\"}}");
    }
    return new WriteProbe(
        number -> {
          api.patch(
              PROBES + "/probe-" + number % PROBE_COUNT, "{\"data\": {\"n\": \"" + number + "\"}}");
          return true;
        });
  }

  /** Waits for a condition, which may fail with an I/O error while a server starts. */
  static void await(String what, Duration poll, Callable<Boolean> condition) throws Exception {
    if (!Stage.waitFor(condition, poll)) {
      throw new IOException("timed out waiting for " + what);
    }
  }
}
