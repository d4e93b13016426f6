package dev.keelson.cli.logging;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.encoder.EncoderBase;
import dev.keelson.api.keys.DisplayText;
import java.nio.charset.StandardCharsets;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/**
 * Writes each event as a line with UTC time, level, logger and message, followed by its stack
 * trace. Messages are escaped, because they contain text that clients choose.
 */
final class TextLines extends EncoderBase<ILoggingEvent> {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss.SSS'Z'", Locale.ROOT)
          .withZone(ZoneOffset.UTC);

  @Override
  public byte[] headerBytes() {
    return new byte[0];
  }

  @Override
  public byte[] footerBytes() {
    return new byte[0];
  }

  @Override
  public byte[] encode(ILoggingEvent event) {
    String logger = event.getLoggerName();
    var text = new StringBuilder(TIME.format(event.getInstant()));
    text.append(' ').append((event.getLevel() + "  "), 0, 5).append(' ');
    text.append(logger, logger.lastIndexOf('.') + 1, logger.length()).append(": ");
    text.append(DisplayText.line(String.valueOf(event.getFormattedMessage()))).append('\n');
    var thrown = event.getThrowableProxy();
    if (thrown != null) {
      escapeMessages(ThrowableProxyUtil.asString(thrown), thrown)
          .lines()
          .forEach(line -> text.append(DisplayText.line(line)).append('\n'));
    }
    return text.toString().getBytes(StandardCharsets.UTF_8);
  }

  /** Afterward, the only line breaks are those of the stack trace. */
  private static String escapeMessages(String trace, IThrowableProxy thrown) {
    String heading = thrown.getClassName() + ": " + thrown.getMessage();
    String escaped = trace.replace(heading, DisplayText.line(heading));
    for (var suppressed : thrown.getSuppressed()) {
      escaped = escapeMessages(escaped, suppressed);
    }
    return thrown.getCause() == null ? escaped : escapeMessages(escaped, thrown.getCause());
  }
}
