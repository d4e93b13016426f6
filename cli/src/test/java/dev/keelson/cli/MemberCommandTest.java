package dev.keelson.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.server.StartException;
import dev.keelson.storage.mvcc.engine.EngineException;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class MemberCommandTest {
  @Test
  void storeThatFailsAtAStartWithoutACauseMeansAFullDiskOnlyBelowTheReserve() {
    var failure = new StartException("cannot start", new EngineException("see the file LOG"));

    assertThat(MemberCommand.isDiskFull(failure, true)).isTrue();
    assertThat(MemberCommand.isDiskFull(failure, false)).isFalse();
    assertThat(MemberCommand.isDiskFull(new IOException("permission denied"), true)).isFalse();
  }
}
