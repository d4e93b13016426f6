package dev.keelson.cli.up;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MemberJvmTest {
  private static final Path OTHER_JAVA = Path.of("/usr/lib/jvm/java-25");

  @TempDir private Path home;

  @Test
  void theCacheOfAPackageIsForItsOwnRuntime() throws IOException {
    Path runtime = Files.createDirectory(home.resolve("runtime"));

    assertThat(MemberJvm.wasMadeBy(runtime, home)).isTrue();
    assertThat(MemberJvm.wasMadeBy(OTHER_JAVA, home)).isFalse();
  }

  @Test
  void theCacheOfASourceTreeIsForAnyJavaThatMayFit() {
    assertThat(MemberJvm.wasMadeBy(OTHER_JAVA, home)).isTrue();
  }

  @Test
  void collectorOfTheUserReplacesTheDefault() {
    assertThat(MemberJvm.command(Map.of("KEELSON_JAVA_OPTS", "-XX:+UseG1GC")))
        .containsSequence("-XX:-UseSerialGC", "-XX:+UseG1GC");
    assertThat(MemberJvm.command(Map.of("JAVA_TOOL_OPTIONS", "-XX:+UseZGC")))
        .contains("-XX:-UseSerialGC");
    assertThat(MemberJvm.command(Map.of("JAVA_TOOL_OPTIONS", "-XX:+UseZGC -XX:-UseZGC")))
        .doesNotContain("-XX:-UseSerialGC");
  }
}
