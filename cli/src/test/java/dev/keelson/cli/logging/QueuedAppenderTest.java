package dev.keelson.cli.logging;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import ch.qos.logback.core.AppenderBase;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
@Tag("JV-log")
class QueuedAppenderTest {
  private static final int LINES = 10_000;

  private final LoggerContext context = new LoggerContext();
  private final Logger log = context.getLogger("Test");
  private final Semaphore room = new Semaphore(0);
  private final List<String> written = new CopyOnWriteArrayList<>();
  private final QueuedAppender queued = new QueuedAppender();

  QueuedAppenderTest() {
    var slow =
        new AppenderBase<ILoggingEvent>() {
          @Override
          protected void append(ILoggingEvent line) {
            room.acquireUninterruptibly();
            written.add(line.getFormattedMessage());
          }
        };
    context.setMDCAdapter(new LogbackMDCAdapter());
    slow.setContext(context);
    slow.start();
    queued.setContext(context);
    queued.addAppender(slow);
    queued.start();
    log.setLevel(Level.INFO);
    log.addAppender(queued);
  }

  @Test
  void whatFindsNoRoomIsCountedAndTheRestKeepsItsOrder() {
    for (int i = 0; i < LINES; i++) {
      log.info("{}", i);
    }
    room.release(LINES);

    queued.stop();

    long lost =
        written.stream()
            .filter(line -> line.startsWith("dropped log lines"))
            .mapToLong(line -> Long.parseLong(line.substring(line.indexOf('=') + 1)))
            .sum();
    var kept =
        written.stream().filter(line -> !line.startsWith("dropped")).map(Long::valueOf).toList();
    assertThat(lost).isPositive();
    assertThat(kept).isSorted().hasSize((int) (LINES - lost));
  }

  @Test
  void theLastWordsAreWrittenBeforeTheEnd() {
    room.release(LINES);
    for (int i = 0; i < 1_000; i++) {
      log.info("{}", i);
    }
    queued.stop();
    assertThat(written).hasSize(1_000).endsWith("999");
  }
}
