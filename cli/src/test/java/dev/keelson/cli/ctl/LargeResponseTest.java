package dev.keelson.cli.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.member.testing.Program;
import dev.keelson.member.testing.TestProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A command, in a JVM of its own, reads a range of 40 MB. */
@Tag("full")
class LargeResponseTest {
  private static final int KEYS = 40;
  private static final Path JVM_FLAGS =
      Path.of(System.getProperty("keelson.root")).resolve("cli/src/main/dist/command.jvm");

  @TempDir private static Path folder;
  private static ModelMember member;

  @BeforeAll
  static void fill() throws Exception {
    member = new ModelMember(folder.resolve("member")).start();
    String flags = " --dial-timeout=60s --command-timeout=60s --endpoints=" + member.endpoint();
    for (int i = 0; i < KEYS; i++) {
      Run put = Run.of("put k" + i + " " + "x".repeat(1_000_000) + flags, Map.of());
      assertThat(put.exitCode()).as(put.said()).isZero();
    }
  }

  @AfterAll
  static void stop() throws Exception {
    member.close();
  }

  @Test
  void theDefaultHeapHoldsIt() throws Exception {
    try (var get = get("default", "@" + JVM_FLAGS)) {
      assertThat(get.awaitExit()).isZero();
      assertThat(get.lines().stream().filter(line -> line.matches("k\\d+")).count())
          .isEqualTo(KEYS);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"-Xmx32m", "-Xmx64m"})
  void aSmallerHeapFailsTheCallWithTheReason(String heap) throws Exception {
    try (var get = get(heap, "@" + JVM_FLAGS, heap)) {
      assertThat(get.awaitExit()).isEqualTo(CtlException.FAILED);
      assertThat(String.join("\n", get.lines()))
          .contains("the response does not fit into this client's heap")
          .doesNotContain("OutOfMemoryError");
    }
  }

  private static TestProcess get(String name, String... jvmFlags) throws IOException {
    var command = new ArrayList<>(Program.Keelson.ofThisClassPath(jvmFlags).java());
    command.addAll(List.of("get", "k", "--prefix", "--endpoints=" + member.endpoint()));
    command.addAll(List.of("--dial-timeout=30s", "--command-timeout=30s"));
    var process = new TestProcess(command, Map.of(), folder, folder.resolve(name + ".log"));
    process.start();
    return process;
  }
}
