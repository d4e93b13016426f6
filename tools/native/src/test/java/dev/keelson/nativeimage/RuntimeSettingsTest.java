package dev.keelson.nativeimage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.machine.limits.ProcessLimits;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class RuntimeSettingsTest {
  private static final ProcessLimits UNLIMITED =
      new ProcessLimits(OptionalLong.empty(), OptionalDouble.empty());

  private static RuntimeSettings of(String command, ProcessLimits limits, String options) {
    return RuntimeSettings.of(CommandLine.of("keelson", command), limits, 8, options);
  }

  private static String mebibytes(long count) {
    return Long.toString(count << 20);
  }

  @Test
  void memberHasTheJvmsDefaultsOnALargeMachine() {
    assertThat(of("server", UNLIMITED, "").options())
        .containsEntry("MaxHeapSize", mebibytes(512))
        .containsEntry("MaxDirectMemorySize", mebibytes(1024))
        .containsEntry("ActiveProcessorCount", "8")
        .containsEntry("ExitOnOutOfMemoryError", "true");
  }

  @Test
  void memberFitsItsCgroup() {
    var limits = new ProcessLimits(OptionalLong.of(400L << 20), OptionalDouble.of(1.5));

    assertThat(of("etcd", limits, "").options())
        .containsEntry("MaxHeapSize", mebibytes(200))
        .containsEntry("MaxDirectMemorySize", mebibytes(400))
        .containsEntry("ActiveProcessorCount", "2");
  }

  @Test
  void userOptionsOverrideTheDefaults() {
    var settings =
        of("server", UNLIMITED, " -Xmx1g -Xmx2g\t-XX:+PrintGC -XX:MaxNewSize=8m -Da=b=c -ea -D");

    assertThat(settings.options())
        .containsEntry("MaxHeapSize", "2g")
        .containsEntry("PrintGC", "true")
        .containsEntry("MaxNewSize", "8m");
    assertThat(settings.properties()).isEqualTo(Map.of("a", "b=c"));
    assertThat(settings.ignored()).containsExactly("-ea", "-D");
  }

  @Test
  void clientCommandsTakeOnlyTheHeapSizeAndUpTakesNothing() {
    var settings = of("get", UNLIMITED, "-Xmx2g -Da=b -javaagent:x");

    assertThat(settings.options())
        .containsEntry("MaxHeapSize", "2g")
        .containsEntry("ExitOnOutOfMemoryError", "false");
    assertThat(settings.properties()).isEmpty();
    assertThat(settings.ignored()).isEmpty();
    assertThat(of("up", UNLIMITED, "-Xmx2g")).isEqualTo(of("up", UNLIMITED, ""));
  }
}
