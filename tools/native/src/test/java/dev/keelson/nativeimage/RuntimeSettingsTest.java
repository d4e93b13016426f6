package dev.keelson.nativeimage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.keelson.machine.limits.ProcessLimits;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RuntimeSettingsTest {
  private static final ProcessLimits UNLIMITED =
      new ProcessLimits(OptionalLong.empty(), OptionalDouble.empty());

  private static RuntimeSettings of(String command, ProcessLimits limits, String options) {
    return RuntimeSettings.of(
        CommandLine.of("keelson", command), limits, 8, Map.of("KEELSON_JAVA_OPTS", options));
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
  void defaultsNeverContradictTheUsersHeap() {
    assertThat(of("server", UNLIMITED, "-Xmx48M").options())
        .containsEntry("MaxNewSize", mebibytes(8));
    assertThat(of("bench", UNLIMITED, "-Xmx128m").options())
        .containsEntry("MinHeapSize", mebibytes(32));
    assertThat(of("server", UNLIMITED, "-Xms2g").options())
        .containsEntry("MaxHeapSize", mebibytes(2048));
  }

  @ParameterizedTest
  @ValueSource(strings = {"-Xmx", "-Xmx2gb", "-Xmx-1", "-Xms1.5g", "-Xmx999999999999t"})
  void invalidHeapSizeIsRefused(String option) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> of("server", UNLIMITED, option))
        .withMessageContaining("invalid value '" + option.substring(4) + "'");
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

  @Test
  void largeHeapHasASmallMinimumUnlessTheUserSetsOne() {
    assertThat(of("server", UNLIMITED, "-Xmx2g").options())
        .containsEntry("MinHeapSize", mebibytes(256));
    assertThat(of("server", UNLIMITED, "-Xmx2g -Xms0").options()).containsEntry("MinHeapSize", "0");
    assertThat(of("server", UNLIMITED, "").options()).doesNotContainKey("MinHeapSize");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "-Xmn1g",
        "-Dio.netty.noUnsafe=true",
        "-XX:TLABSize=1m",
        "-Dcom.sun.management.jmxremote.port=9010",
        "-javaagent:a.jar"
      })
  void jvmOnlyOptionIsReportedAndChangesNothing(String option) {
    var settings = of("server", UNLIMITED, option);

    assertThat(settings.options()).isEqualTo(of("server", UNLIMITED, "").options());
    assertThat(settings.ignored()).singleElement().asString().startsWith(option);
  }

  @ParameterizedTest
  @ValueSource(strings = {"server", "reconcile"})
  void variablesOfTheJvmApplyToo(String command) {
    var variables =
        Map.of(
            "JAVA_TOOL_OPTIONS",
            "-Xmx1g -Da=1",
            "JDK_JAVA_OPTIONS",
            "-Db=\"2 3\" '-Dc=$'",
            "KEELSON_JAVA_OPTS",
            "-Xmx2g");

    var settings = RuntimeSettings.of(CommandLine.of("keelson", command), UNLIMITED, 8, variables);

    assertThat(settings.options()).containsEntry("MaxHeapSize", "2g");
    assertThat(settings.properties()).isEqualTo(Map.of("a", "1", "b", "2 3", "c", "$"));
  }

  @Test
  void optionsThatAJvmMemberOverridesHaveNoEffect() {
    var variables = Map.of("JAVA_TOOL_OPTIONS", "-Xms2g -Xmn1m -XX:MaxDirectMemorySize=10M");

    assertThat(RuntimeSettings.of(CommandLine.of("keelson", "server"), UNLIMITED, 8, variables))
        .isEqualTo(of("server", UNLIMITED, ""));
  }
}
