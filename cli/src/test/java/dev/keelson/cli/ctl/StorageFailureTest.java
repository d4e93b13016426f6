package dev.keelson.cli.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.storage.mvcc.engine.EngineException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A failed disk operation is not a bug, whichever command meets it. */
class StorageFailureTest {
  private static final String CAUSE = "000035.sst: No space left on device";

  @Test
  void storageFailureIsOneLine() {
    for (var failure :
        List.of(new EngineException(CAUSE), new UncheckedIOException(new IOException(CAUSE)))) {
      var call = new Invocation(Program.KEELSON, List.of("fail"), Map.of(), new Failing(failure));

      assertThat(Run.inThisJvm(call, "")).isEqualTo(new Run(1, "Error: " + CAUSE + "\n"));
    }
  }

  private record Failing(RuntimeException failure) implements ExtraCommands, LocalCommand {
    @Override
    public List<String> names() {
      return List.of(name());
    }

    @Override
    public CtlCommand create(String name) {
      return this;
    }

    @Override
    public String name() {
      return "fail";
    }

    @Override
    public String summary() {
      return "fail";
    }

    @Override
    public int run(Arguments arguments, Session session) {
      throw failure;
    }
  }
}
