package dev.keelson.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.cli.ctl.Ctl;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The list that {@code keelson help} prints. */
class UsageTest {
  /** Those that {@code Main} runs itself. */
  private static final List<String> OTHERS =
      List.of(
          "up",
          "server",
          "etcd",
          "pod",
          "bench",
          "certificates",
          "conformance",
          "etcdctl",
          "etcdutl",
          "version",
          "help");

  @Test
  void itNamesEveryCommandAndNoOther() {
    assertThat(Usage.commands())
        .containsAll(OTHERS)
        .containsAll(Ctl.commands(new KeelsonCommands()))
        .hasSize(OTHERS.size() + Ctl.commands(new KeelsonCommands()).size());
  }
}
