package dev.keelson.checks;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** No package of a release contains a Java that is older than the recorded minimum. */
@Tag("full")
@Tag("safety")
class ReleaseJavaTest {
  /** The real script, with stages that only create empty artifacts. */
  @SuppressWarnings("InlineFormatString")
  private static final String RELEASE =
      """
      tar -c -C "$ROOT" .ci .gitignore .mvn deploy/release.sh tools/build \\
        server/src/main/java/dev/keelson/server/support/JavaRuntime.java | tar -x
      mkdir -p jdk tools/native
      echo -Drevision=1.0.0 >.mvn/maven.config
      echo '## 1.0.0' >CHANGELOG.md
      echo 'JAVA_VERSION="%s"' >jdk/release
      echo '[ $1 != --list ] || echo not tested: a late fix' >.ci/run
      echo "echo '%s'" >tools/native/build
      chmod -R +x tools
      cat >stubs <<'END'
      for stub in prepare_machine test_artifacts $(compgen -A function build_); do
        eval "$stub() { :; }"
      done
      find_jdk25() { echo jdk; }
      in_builder() { echo 'JAVA_VERSION="%s"'; }
      build_packages() {
        touch "$out"/{keelson{,-jvm}_1.deb,{etcd-v3,$name{,-native}-linux-x64}.tar.gz}
        touch "$out/$name"-{native-image,linux-arm64}.tar.gz
      }
      END
      sed -i '/^trap /a . ./stubs' deploy/release.sh
      git init -q && git add -A
      git -c user.name=test -c user.email=test@localhost -c commit.gpgsign=false commit -qm first
      deploy/release.sh %s || :
      """;

  private static final List<String> PACKAGES =
      List.of(
          "keelson_1.deb",
          "keelson-jvm_1.deb",
          "etcd-v3.tar.gz",
          "keelson-1.0.0-linux-x64.tar.gz",
          "keelson-1.0.0-native-linux-x64.tar.gz",
          "keelson-1.0.0-native-image.tar.gz",
          "keelson-1.0.0-linux-arm64.tar.gz");

  @TempDir private Path clone;

  @ParameterizedTest
  @CsvSource({
    "25.0.5.0.3, assembled from, 25.0.99, '', image|arm64, Java 25.0.5.0.3 is older",
    "25.0.99, Runtime Environment (build 25.0.2+10), 25.0.99, '', image|arm64|jvm|0-linux, Java"
        + " 25.0.2 is older",
    "25.0.99, other text, 25.0.99, '', nothing, cannot determine",
    "25.0.99, assembled from, 25.0.3, '', nothing, DO NOT PUBLISH the images",
    "25.0.3, assembled from, 25.0.3, --rehearsal, nothing, DO NOT PUBLISH",
    "25.0.99, assembled from, 25.0.99, '', ., built and tested",
    "25.0.99, Runtime Environment (build 25.0.99+1), 25.0.99, '', ., built and tested"
  })
  void packageWithAnOutdatedJavaIsOnlyRehearsed(
      String jdk,
      String nativeImage,
      String debianJdk,
      String option,
      String released,
      String message)
      throws Exception {
    String output = Shell.run(clone, RELEASE.formatted(jdk, nativeImage, debianJdk, option));

    assertThat(output).contains(message);
    var parts =
        PACKAGES.stream()
            .collect(Collectors.partitioningBy(Pattern.compile(released).asPredicate()));
    assertThat(packagesIn("release"))
        .as(output)
        .containsExactlyInAnyOrderElementsOf(parts.get(true));
    assertThat(packagesIn("rehearsal"))
        .as(output)
        .containsExactlyInAnyOrderElementsOf(
            output.contains("failed to") ? List.of() : parts.get(false));
    if (!parts.get(true).isEmpty()) {
      assertThat(clone.resolve("target/release/TESTS.txt")).content().contains("a late fix");
    }
  }

  private List<String> packagesIn(String directory) throws Exception {
    String script = "cd target/" + directory + " 2>/dev/null || exit 0; sha256sum -c SHA256SUMS";
    return Shell.run(clone, script)
        .lines()
        .filter(line -> !line.startsWith("TESTS"))
        .map(line -> line.replace(": OK", ""))
        .toList();
  }
}
