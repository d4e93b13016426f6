package dev.keelson.nativeimage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.keelson.machine.limits.ProcessLimits;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CommandLineTest {
  private static CommandLine keelson(String arguments) {
    return CommandLine.of("keelson", arguments.split(" ", -1));
  }

  private static String inImage(String arguments, long mebibytes, Map<String, String> variables) {
    var limits = new ProcessLimits(OptionalLong.of(mebibytes << 20), OptionalDouble.empty());
    return String.join(" ", ImageDefaults.apply(keelson(arguments), limits, variables).words());
  }

  @ParameterizedTest
  @CsvSource({
    "/usr/local/bin/etcdctl, get k, etcdctl get k",
    "etcd, --name=a, etcd --name=a",
    "keelson, /usr/local/bin/etcd --name=a, etcd --name=a",
    "keelson, /opt/etcd k, /opt/etcd k",
    "/etcd/keelson, put -Xmx1 -Da=b, put -Xmx1 -Da=b"
  })
  void programNameSelectsEtcdsPrograms(String name, String arguments, String expected) {
    assertThat(String.join(" ", CommandLine.of(name, arguments.split(" ", -1)).words()))
        .isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({
    "server, true, false",
    "pod --name=a, true, false",
    "--endpoints a:1 doctor, true, false",
    "--user doctor get k, false, false",
    "put doctor 1, false, false",
    "etcdutl snapshot restore f, true, false",
    "etcdctl --debug -w json snap sa f, false, true",
    "snapshot status f, true, false",
    "-- snapshot save, false, false",
    "'', false, false"
  })
  void commandIsFoundAmongFlags(String arguments, boolean memberHeap, boolean saves) {
    assertThat(keelson(arguments).needsMemberHeap()).isEqualTo(memberHeap);
    assertThat(keelson(arguments).savesSnapshot()).isEqualTo(saves);
  }

  @Test
  void imageStoresDataOnItsVolumeUnlessConfiguredOtherwise() {
    assertThat(inImage("server --name=a", 360, Map.of()))
        .isEqualTo("server --data-dir=/var/lib/keelson/data --name=a");
    assertThat(inImage("server --config-file f", 360, Map.of())).doesNotContain("/var/lib");
    assertThat(inImage("server", 360, Map.of("KEELSON_DATA_DIR", "d"))).isEqualTo("server");
    assertThat(inImage("etcd", 360, Map.of())).isEqualTo("etcd");
  }

  @Test
  void imageRefusesTooLittleMemory() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> inImage("etcd", 359, Map.of()))
        .withMessageContaining("359 MiB is below the minimum of 360 MiB");
  }
}
