package dev.keelson.simulation;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import org.slf4j.LoggerFactory;

/** Turns log lines off while it is open: those of thousands of simulated members help no reader. */
public final class QuietLogs implements AutoCloseable {
  private final Logger logger = (Logger) LoggerFactory.getLogger("dev.keelson");
  private final Level before = logger.getLevel();

  public QuietLogs() {
    logger.setLevel(Level.OFF);
  }

  @Override
  public void close() {
    logger.setLevel(before);
  }
}
