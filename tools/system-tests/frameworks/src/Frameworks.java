package com.example;

import dev.keelson.embedded.EmbeddedCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/** Runs {@link ClientCheck} once for each argument, which is a file that contains a class path. */
public final class Frameworks {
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
        Process check =
            new ProcessBuilder(
                    Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                    "-Dconflict=" + classPath.matches(CONFLICTS),
                    "-cp",
                    "classes:" + Files.readString(Path.of(classPath)).strip(),
                    ClientCheck.class.getName(),
                    plain.endpoint(0),
                    secure.endpoint(0),
                    files.authority().toString(),
                    files.certificate().toString(),
                    files.key().toString())
                .inheritIO()
                .start();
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
}
