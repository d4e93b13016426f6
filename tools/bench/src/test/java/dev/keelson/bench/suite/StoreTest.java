package dev.keelson.bench.suite;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StoreTest {
  private static final Layout LAYOUT = new Layout(Path.of("/d"), 23_790, 3, false);

  @Test
  void keelsonIsItsOwnClientAndOtherStoresUseEtcdTools() {
    assertThat(Store.keelson("A=1 /my/server/keelson server --x=1").tool("etcdctl"))
        .isEqualTo("A=1 /my/server/keelson");
    assertThat(Store.peer("old/keelson server").tool("etcdctl")).isEqualTo("old/keelson");
    assertThat(Store.peer("etcd").tool("etcdctl")).isEqualTo("etcdctl");
  }

  @Test
  void tlsMembersServeHealthOnASeparatePort() {
    var layout = new Layout(Path.of("/d"), 23_790, 3, true);

    assertThat(Members.command(Store.peer("etcd"), layout, 2))
        .containsSequence("--listen-client-urls", "https://127.0.0.1:23794")
        .contains("--listen-metrics-urls=http://127.0.0.1:23798");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          etcd | etcd
          /opt/etcd-v3.7/etcd --snapshot-count=10000 | etcd
          "/opt/my stores/etcd" --quota-backend-bytes=8589934592 | etcd
          '/opt/my stores/etcd' | etcd
          GOGC=50 GOMAXPROCS=1 ./etcd | etcd
          ./keelson server | other Keelson
          """)
  void otherStoreIsCalledByItsProgram(String command, String name) {
    assertThat(Store.peer(command).name()).isEqualTo(name);
  }

  @Test
  void emptyCommandIsRefused() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Store.peer("  "))
        .withMessageContaining("--peer must be a command");
  }

  @Test
  void flagsFollowTheCommandAsItWasTyped() {
    var command = Members.command(Store.peer("GOGC=50 etcd --name 'x y'"), LAYOUT, 1);

    assertThat(command)
        .startsWith("sh", "-c", "GOGC=50 etcd --name 'x y' \"$@\"", "sh", "--name", "m1")
        .containsSequence("--data-dir", "/d/m1")
        .containsSequence("--listen-client-urls", "http://127.0.0.1:23792")
        .containsSequence("--listen-peer-urls", "http://127.0.0.1:23793")
        .containsSequence(
            "--initial-cluster",
            "m0=http://127.0.0.1:23791,m1=http://127.0.0.1:23793,m2=http://127.0.0.1:23795")
        .contains("--quota-backend-bytes", "--log-level");
  }

  @Test
  void whatTheUserHasSetStays() {
    var command =
        Members.command(Store.peer("etcd --quota-backend-bytes=1 --log-level=info"), LAYOUT, 0);

    assertThat(command).doesNotContain("--quota-backend-bytes", "--log-level");
  }

  @Test
  void wordsAreQuotedOnlyWhereAShellNeedsIt() {
    assertThat(Store.quoted("--loads=put,get")).isEqualTo("--loads=put,get");
    assertThat(Store.quoted("it's $HOME")).isEqualTo("'it'\\''s $HOME'");
    assertThat(Store.quoted("")).isEqualTo("''");
  }
}
