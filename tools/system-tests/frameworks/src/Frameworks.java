package com.example;

import dev.keelson.embedded.EmbeddedCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Runs {@link ClientCheck} for each argument: an executable jar, or a file with a class path. */
public final class Frameworks {
  static final String JAVA = Path.of(System.getProperty("java.home"), "bin", "java").toString();

  /** The cases of client-conflicts.sh in which the plain client cannot work. */
  private static final String CONFLICTS =
      "(maven|fat)/keelson-client-after.*|fat/keelson-client-before.*";

  private Frameworks() {}

  public static void main(String[] classPaths) throws Exception {
    try (var plain = EmbeddedCluster.start(1);
        var secure = EmbeddedCluster.builder().tls().start()) {
      var files = secure.clientCertificate().orElseThrow();
      for (String classPath : classPaths) {
        System.out.println(classPath);
        var command = new ArrayList<>(List.of(JAVA, "-Dconflict=" + classPath.matches(CONFLICTS)));
        command.addAll(
            classPath.endsWith(".jar")
                ? List.of("-jar", classPath)
                : List.of("-cp", "classes:" + read(classPath), ClientCheck.class.getName()));
        command.addAll(
            List.of(
                plain.endpoint(0),
                secure.endpoint(0),
                files.authority().toString(),
                files.certificate().toString(),
                files.key().toString()));
        Process check = new ProcessBuilder(command).inheritIO().start();
        try {
          if (!check.waitFor(5, TimeUnit.MINUTES) || check.exitValue() != 0) {
            throw new AssertionError("the client failed on " + classPath);
          }
        } finally {
          check.destroyForcibly();
        }
      }
    }
    System.out.println(classPaths.length + " class paths passed");
  }

  static String read(String file) throws IOException {
    return Files.readString(Path.of(file)).strip();
  }
}
