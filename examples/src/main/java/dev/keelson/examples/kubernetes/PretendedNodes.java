package dev.keelson.examples.kubernetes;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Nodes without machines: they tell the API server that they are ready, and that each pod runs
 * which the scheduler has given them. One watch of all pods is kept, from its first event to the
 * end.
 */
public final class PretendedNodes implements AutoCloseable {
  private static final Logger LOG = System.getLogger(PretendedNodes.class.getName());
  private static final int HEARTBEAT_SECONDS = 10;
  private static final int PAUSE_MILLIS = 200;

  private final Api api;
  private final List<String> names;
  private final Map<String, Long> told = new ConcurrentHashMap<>();
  private final CountDownLatch closing = new CountDownLatch(1);

  /** The revision of the last change that was dealt with; empty at first. Of the pods' thread. */
  private String seen = "";

  /** Begins to pretend. */
  public PretendedNodes(Api api, List<String> names) {
    this.api = api;
    this.names = List.copyOf(names);
    Thread.ofVirtual().name("nodes").start(this::announce);
    Thread.ofVirtual().name("pods").start(this::follow);
  }

  /**
   * The pods of a namespace by name, each with the revision of the last change that the watch has
   * told.
   */
  Map<String, Long> pods(String namespace) {
    String prefix = namespace + "/";
    var pods = new TreeMap<String, Long>();
    told.forEach(
        (pod, revision) -> {
          if (pod.startsWith(prefix)) {
            pods.put(pod.substring(prefix.length()), revision);
          }
        });
    return pods;
  }

  private void announce() {
    try {
      do {
        for (String name : names) {
          announce(name);
        }
      } while (!closing.await(HEARTBEAT_SECONDS, TimeUnit.SECONDS));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void announce(String name) throws InterruptedException {
    String status = nodeStatus(now());
    try {
      try {
        api.patch("/api/v1/nodes/" + name + "/status", "{\"status\":" + status + "}");
      } catch (Api.Refused e) {
        if (e.status() != Api.NOT_FOUND) {
          throw e;
        }
        api.create("/api/v1/nodes", node(name, status));
      }
    } catch (IOException e) {
      LOG.log(Level.DEBUG, "failed to update node {0}, will retry: {1}", name, e.getMessage());
    }
  }

  private static String node(String name, String status) {
    return """
    {"apiVersion": "v1", "kind": "Node", "status": %s,
     "metadata": {"name": "%s", "labels": {"kubernetes.io/hostname": "%s"}}}
    """
        .formatted(status, name, name);
  }

  private static String nodeStatus(String now) {
    return """
    {"capacity": {"cpu": "32", "memory": "128Gi", "pods": "110"},
     "allocatable": {"cpu": "32", "memory": "128Gi", "pods": "110"},
     "conditions": [{"type": "Ready", "status": "True", "reason": "Pretended",
                     "message": "runs nothing", "lastHeartbeatTime": "%s"}]}
    """
        .formatted(now);
  }

  /** Follows all pods. After a broken watch it goes on behind the last change. */
  private void follow() {
    try {
      do {
        String from = seen.isEmpty() ? "" : "&resourceVersion=" + seen;
        try (var changes = api.watch("/api/v1/pods?watch=true&allowWatchBookmarks=true" + from)) {
          for (Iterator<JsonObject> each = changes.iterator(); each.hasNext(); ) {
            take(each.next());
          }
        } catch (Api.Refused e) {
          startOverIf(e.status() == Api.GONE);
        } catch (IOException | UncheckedIOException e) {
          LOG.log(Level.DEBUG, "pod watch failed, will retry: {0}", e.getMessage());
        }
      } while (!closing.await(PAUSE_MILLIS, TimeUnit.MILLISECONDS));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Whoever asks for changes that are compacted has missed some, and gets the present state. */
  private void startOverIf(boolean compacted) {
    if (compacted) {
      told.clear();
      seen = "";
    }
  }

  private void take(JsonObject change) throws IOException, InterruptedException {
    var object = change.getAsJsonObject("object");
    String kind = change.get("type").getAsString();
    if (kind.equals("ERROR")) {
      throw new Api.Refused(object.get("code").getAsInt(), object.toString());
    }
    var metadata = object.getAsJsonObject("metadata");
    String revision = metadata.get("resourceVersion").getAsString();
    if (!kind.equals("BOOKMARK")) {
      String namespace = metadata.get("namespace").getAsString();
      String name = metadata.get("name").getAsString();
      if (kind.equals("DELETED")) {
        told.remove(namespace + "/" + name);
      } else {
        told.put(namespace + "/" + name, Long.valueOf(revision));
        serve("/api/v1/namespaces/" + namespace + "/pods/" + name, object);
      }
    }
    // Last, so that a change that could not be dealt with is told again.
    seen = revision;
  }

  /** Does what a node does with its pod: runs it, or confirms that it has ended. */
  private void serve(String path, JsonObject pod) throws IOException, InterruptedException {
    if (!pod.getAsJsonObject("spec").has("nodeName")) {
      return; // not scheduled yet
    }
    try {
      if (pod.getAsJsonObject("metadata").has("deletionTimestamp")) {
        api.delete(path + "?gracePeriodSeconds=0");
      } else if (pod.getAsJsonObject("status").get("phase").getAsString().equals("Pending")) {
        api.patch(path + "/status", runningStatus(pod, now()));
      }
    } catch (Api.Refused e) {
      if (e.status() != Api.NOT_FOUND) {
        throw e;
      }
    }
  }

  private static String runningStatus(JsonObject pod, String now) {
    var containers = new JsonArray();
    for (var container : pod.getAsJsonObject("spec").getAsJsonArray("containers")) {
      var state = new JsonObject();
      state.addProperty("startedAt", now);
      var running = new JsonObject();
      running.add("running", state);
      var status = new JsonObject();
      status.add("name", container.getAsJsonObject().get("name"));
      status.add("image", container.getAsJsonObject().get("image"));
      status.addProperty("imageID", "");
      status.addProperty("ready", true);
      status.addProperty("started", true);
      status.addProperty("restartCount", 0);
      status.add("state", running);
      containers.add(status);
    }
    return """
    {"status": {"phase": "Running", "startTime": "%s", "containerStatuses": %s, "conditions": [
      {"type": "Initialized", "status": "True"}, {"type": "ContainersReady", "status": "True"},
      {"type": "Ready", "status": "True"}]}}
    """
        .formatted(now, containers);
  }

  private static String now() {
    return Instant.now().truncatedTo(ChronoUnit.SECONDS).toString();
  }

  /** The nodes fall silent. */
  @Override
  public void close() {
    closing.countDown();
  }
}
