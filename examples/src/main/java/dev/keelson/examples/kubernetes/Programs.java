package dev.keelson.examples.kubernetes;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The programs of Kubernetes that the example runs. */
public record Programs(Path apiServer, Path controllerManager, Path scheduler, Path kubectl) {
  static final String RELEASE = "1.34.3";

  /**
   * Looks in these folders, and in the folder {@code bin} of each. Empty if one program is missing.
   */
  public static Optional<Programs> in(List<Path> folders) {
    return program(folders, "kube-apiserver")
        .flatMap(
            apiServer ->
                program(folders, "kube-controller-manager")
                    .flatMap(
                        manager ->
                            program(folders, "kube-scheduler")
                                .flatMap(
                                    scheduler ->
                                        program(folders, "kubectl")
                                            .map(
                                                kubectl ->
                                                    new Programs(
                                                        apiServer, manager, scheduler, kubectl)))));
  }

  private static Optional<Path> program(List<Path> folders, String name) {
    return folders.stream()
        .flatMap(folder -> Stream.of(folder.resolve(name), folder.resolve("bin").resolve(name)))
        .filter(file -> Files.isRegularFile(file) && Files.isExecutable(file))
        .map(Path::toAbsolutePath)
        .findFirst();
  }

  /** The folders of the path, then what {@link #hint} has got before. */
  public static List<Path> usualFolders(String searchPath, Path root) {
    return Stream.concat(
            Stream.of(searchPath.split(File.pathSeparator, -1))
                .filter(entry -> !entry.isEmpty())
                .map(Path::of),
            Stream.of(kept(root)))
        .toList();
  }

  private static Path kept(Path root) {
    return root.resolve(".keelson").resolve("kubernetes-" + RELEASE);
  }

  /** Tells what is missing, and the one line that gets it. */
  public static String hint(Path root) {
    return """
    cannot find kube-apiserver, kube-controller-manager, kube-scheduler and kubectl. Add them to \
    PATH, or install them with:
    micromamba create -y -p %s --override-channels -c conda-forge \
    kubernetes-server=%s kubernetes-client=%s\
    """
        .formatted(kept(root), RELEASE, RELEASE);
  }
}
