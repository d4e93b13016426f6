package dev.keelson.examples.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.keelson.client.Get;
import dev.keelson.examples.Stage;
import dev.keelson.examples.Story;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** A namespace is deleted by mistake, and {@code keelson undo} brings it back from the backups. */
final class UndoStory implements Story {
  /** Without ReplicaSets and pods, which Kubernetes may replace after they are restored. */
  private static final String KINDS = "deployments,services,secrets";

  private static final String COLUMNS =
      "custom-columns=KIND:.kind,NAME:.metadata.name,UID:.metadata.uid,ADDRESS:.spec.clusterIP";

  private final ControlPlane plane;
  private final Path keelson;

  /**
   * @param keelson the program
   */
  UndoStory(ControlPlane plane, Path keelson) {
    this.plane = plane;
    this.keelson = keelson;
  }

  @Override
  public void play(Stage stage) throws Exception {
    stage.say("");
    show(stage, "create namespace shop");
    show(stage, "-n shop create deployment cart --image=nginx --replicas=2");
    show(stage, "-n shop create service clusterip cart --tcp=80");
    show(stage, "-n shop create secret generic payment --from-literal=token=example");
    stage.await(
        "2 pods are ready",
        () ->
            kubectl("-n shop get deployment cart -o jsonpath={.status.readyReplicas}").equals("2"));
    String objects = objects();
    stage.say(objects);
    try (var client = stage.client()) {
      Get any = Get.key("/registry/namespaces/shop");
      long before = client.kv().run(any).revision();
      show(stage, "delete namespace shop --wait=false");
      stage.await("the namespace is gone", () -> !kubectl("get namespaces").contains("shop"));
      client.kv().compact(client.kv().run(any).revision());
      stage.say("the store is compacted, so only its backups still have the namespace");
      undo(stage, before);
    }
    stage.await(
        "all objects are back, with the same UIDs and service address",
        () -> objects().equals(objects));
    stage.say(objects());
  }

  private String objects() throws IOException, InterruptedException {
    return kubectl("-n shop get " + KINDS + " -o " + COLUMNS);
  }

  private void show(Stage stage, String line) throws IOException, InterruptedException {
    stage.say("$ kubectl " + line);
    stage.say(kubectl(line));
  }

  private String kubectl(String line) throws IOException, InterruptedException {
    plane.requireAlive();
    return plane.kubectl().run(List.of(line.split(" ")));
  }

  private void undo(Stage stage, long revision) throws IOException, InterruptedException {
    var words =
        List.of(
            "undo", "/registry/**/shop/", "/registry/namespaces/shop", "--to=" + revision, "--yes");
    stage.say(
        "$ keelson " + String.join(" ", words).replace(words.get(1), "'" + words.get(1) + "'"));
    var builder = new ProcessBuilder(keelson.toAbsolutePath().toString());
    builder.command().addAll(words);
    var certificate = stage.cluster().clientCertificate().orElseThrow();
    var environment = builder.environment();
    environment.keySet().removeIf(name -> name.startsWith("ETCDCTL_"));
    environment.put("KEELSON_ENDPOINTS", String.join(",", stage.cluster().endpoints()));
    environment.put("ETCDCTL_CACERT", certificate.authority().toString());
    environment.put("ETCDCTL_CERT", certificate.certificate().toString());
    environment.put("ETCDCTL_KEY", certificate.key().toString());
    environment.put("ETCDCTL_DIAL_TIMEOUT", "1m");
    var process = builder.redirectErrorStream(true).start();
    process.getOutputStream().close();
    stage.say(new String(process.getInputStream().readAllBytes(), UTF_8).strip());
    if (process.waitFor() != 0) {
      throw new IOException("keelson undo exited with code " + process.exitValue());
    }
  }
}
