package dev.keelson.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.machine.testing.ManualClock;
import dev.keelson.server.bootstrap.Suspicion.Verdict;
import dev.keelson.storage.mvcc.engine.EngineException;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("DK-repair")
class SuspicionTest {
  private static final Optional<Throwable> READ_ERROR = Optional.of(new IOException("EIO"));

  private final ManualClock clock = new ManualClock();
  private final Suspicion suspicion = new Suspicion(clock);

  @Test
  void wrongChecksumIsConfirmedAtOnce() {
    assertThat(suspicion.after(Optional.of(EngineException.damaged("checksum mismatch"))))
        .isEqualTo(Verdict.CORRUPT);
  }

  @Test
  void readErrorCountsOnlyIfItLastsWithoutABreak() {
    assertThat(after(0, READ_ERROR)).isEqualTo(Verdict.UNREADABLE);
    assertThat(after(119, READ_ERROR)).isEqualTo(Verdict.UNREADABLE);
    assertThat(after(0, Optional.empty())).isEqualTo(Verdict.INTACT);
    assertThat(after(1, READ_ERROR)).isEqualTo(Verdict.UNREADABLE);
    assertThat(after(119, READ_ERROR)).isEqualTo(Verdict.UNREADABLE);
    assertThat(after(1, READ_ERROR)).isEqualTo(Verdict.CORRUPT);
  }

  private Verdict after(int seconds, Optional<Throwable> verification) {
    clock.advance(Duration.ofSeconds(seconds).toNanos());
    return suspicion.after(verification);
  }
}
