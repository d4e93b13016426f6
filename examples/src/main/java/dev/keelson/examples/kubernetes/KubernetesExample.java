package dev.keelson.examples.kubernetes;

import dev.keelson.embedded.EmbeddedCluster;
import dev.keelson.examples.Stage;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * {@code ./keelson example kubernetes}: a control plane on three members with mutual TLS, which
 * stays up until Ctrl-C.
 */
public final class KubernetesExample {
  /** The name of this example on the command line. */
  public static final String NAME = "kubernetes";

  private static final String COMMAND = "keelson example " + NAME;
  private static final int FAILED = 1;
  private static final int USAGE = 2;
  private static final int LOOK_MILLIS = 200;
  private static final long LONGEST_END_MILLIS = 15_000;

  private KubernetesExample() {}

  /**
   * Runs until a signal comes or something fails, and leaves nothing behind. Returns an exit code
   * if there is nothing to run.
   *
   * @param arguments the folder of Kubernetes' programs, if they are not on the path
   * @param root of the source tree
   */
  public static int run(List<String> arguments, Path root) throws Exception {
    if (arguments.size() > 1 || !arguments.stream().allMatch(KubernetesExample::isFolder)) {
      System.err.println("usage: ./" + COMMAND + " [DIRECTORY WITH kube-apiserver]");
      return USAGE;
    }
    Optional<Programs> programs = Programs.in(folders(arguments, root));
    if (programs.isEmpty()) {
      System.err.println(COMMAND + ": " + Programs.hint(root));
      return FAILED;
    }
    endWithSignals(Thread.currentThread(), COMMAND);
    show(programs.get(), root.resolve("keelson"), System.out::println, KubernetesExample::stayUp);
    return FAILED;
  }

  private static boolean isFolder(String name) {
    return !name.startsWith("-") && Files.isDirectory(Path.of(name));
  }

  private static List<Path> folders(List<String> arguments, Path root) {
    return arguments.isEmpty()
        ? Programs.usualFolders(System.getenv().getOrDefault("PATH", ""), root)
        : List.of(Path.of(arguments.getFirst()));
  }

  /** A signal interrupts this thread, which closes what it has opened. A failure is one line. */
  static void endWithSignals(Thread owner, String command) {
    var hook =
        new Thread(
            () -> {
              owner.interrupt();
              try {
                owner.join(LONGEST_END_MILLIS);
              } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
              }
            },
            "remove-all");
    Runtime.getRuntime().addShutdownHook(hook);
    owner.setUncaughtExceptionHandler(
        (_, failure) -> {
          if (hook.getState() == Thread.State.NEW) {
            System.err.println(command + ": " + failure.getMessage());
          }
        });
  }

  /** What goes on when all has been shown, until it returns. */
  interface Sequel {
    void play(Stage stage, ControlPlane plane) throws InterruptedException;
  }

  static void show(Programs programs, Path keelson, Consumer<String> listener, Sequel sequel)
      throws Exception {
    try (var scratch = Scratch.create();
        var cluster =
            EmbeddedCluster.builder()
                .members(3)
                .tls()
                .onDisk(scratch.directory().resolve("store"))
                .flag("watch-progress-notify-interval", "5s")
                .flag("backup-dir", scratch.directory().resolve("backups").toString())
                .start();
        var plane = new ControlPlane(programs, scratch)) {
      var stage = new Stage(cluster, listener);
      stage.say("three members are serving at " + String.join(", ", cluster.endpoints()));
      plane.startApiServer(cluster.endpoints(), cluster.clientCertificate().orElseThrow());
      stage.await("the API server is ready at " + plane.server(), plane::isReady);
      plane.startControllers(List.of());
      try (var nodes = new PretendedNodes(plane.api(), List.of("node-1", "node-2", "node-3"))) {
        new KubernetesStory(plane, nodes).play(stage);
        new UndoStory(plane, keelson).play(stage);
        sequel.play(stage, plane);
      }
    }
  }

  private static void stayUp(Stage stage, ControlPlane plane) throws InterruptedException {
    stage.say("\nIn another terminal, try:");
    stage.say("  export KUBECONFIG=" + plane.kubectl().config());
    stage.say("  " + plane.kubectl().program() + " get pods --watch");
    stage.say(
        "The nodes are simulated and run no containers. Ctrl-C stops and removes everything.");
    while (true) {
      plane.requireAlive();
      TimeUnit.MILLISECONDS.sleep(LOOK_MILLIS);
    }
  }
}
