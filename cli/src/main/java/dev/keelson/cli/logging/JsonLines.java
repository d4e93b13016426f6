package dev.keelson.cli.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.encoder.EncoderBase;
import dev.keelson.api.keys.DisplayText;
import java.nio.charset.StandardCharsets;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.regex.Pattern;
import org.slf4j.helpers.MessageFormatter;

/**
 * Writes each event as a JSON object on a line, with the field names of etcd: {@code level}, {@code
 * ts}, {@code caller}, {@code msg}, then a field for each {@code name={}} in the message.
 */
final class JsonLines extends EncoderBase<ILoggingEvent> {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss.SSSSSS'Z'", Locale.ROOT)
          .withZone(ZoneOffset.UTC);

  private static final String PLACE = "{}";
  private static final Pattern NAME_BEFORE_PLACE = Pattern.compile("([A-Za-z][\\w.-]*)=$");

  /** Fields at the end of a message, which are left out of its text. */
  private static final Pattern LAST_FIELDS = Pattern.compile("(?: [A-Za-z][\\w.-]*=\\{\\})+$");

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
    var line = new StringBuilder(256);
    line.append("{\"level\":\"").append(level(event.getLevel()));
    line.append("\",\"ts\":\"").append(TIME.format(event.getInstant())).append('"');
    String logger = event.getLoggerName();
    text(line, "caller", logger.substring(logger.lastIndexOf('.') + 1));
    text(line, "msg", message(event));
    fields(line, event);
    var thrown = event.getThrowableProxy();
    if (thrown != null) {
      text(line, "error", thrown.getClassName() + ": " + thrown.getMessage());
      text(line, "stacktrace", ThrowableProxyUtil.asString(thrown).strip());
    }
    return line.append("}\n").toString().getBytes(StandardCharsets.UTF_8);
  }

  private static String level(Level level) {
    return level.isGreaterOrEqual(Level.INFO) ? level.toString().toLowerCase(Locale.ROOT) : "debug";
  }

  private static String message(ILoggingEvent event) {
    Object[] arguments = event.getArgumentArray();
    String pattern = String.valueOf(event.getMessage());
    var last = LAST_FIELDS.matcher(pattern);
    // The pattern may be a whole text that merely looks like one.
    return arguments != null && last.find() && last.start() > 0
        ? MessageFormatter.arrayFormat(pattern.substring(0, last.start()), arguments).getMessage()
        : event.getFormattedMessage();
  }

  private static void fields(StringBuilder line, ILoggingEvent event) {
    Object[] arguments = event.getArgumentArray();
    String pattern = String.valueOf(event.getMessage());
    int place = pattern.indexOf(PLACE);
    for (int i = 0; arguments != null && i < arguments.length && place >= 0; i++) {
      var name = NAME_BEFORE_PLACE.matcher(pattern.substring(0, place));
      if (name.find()) {
        field(line, name.group(1), arguments[i]);
      }
      place = pattern.indexOf(PLACE, place + PLACE.length());
    }
  }

  private static void field(StringBuilder line, String name, Object value) {
    if (value instanceof Integer || value instanceof Long || value instanceof Boolean) {
      line.append(",\"").append(name).append("\":").append(value);
    } else {
      text(line, name, String.valueOf(value));
    }
  }

  private static void text(StringBuilder line, String name, String value) {
    line.append(",\"").append(name).append("\":\"");
    for (int i = 0; i < value.length(); i++) {
      char letter = value.charAt(i);
      switch (letter) {
        case '"' -> line.append("\\\"");
        case '\\' -> line.append("\\\\");
        case '\n' -> line.append("\\n");
        case '\t' -> line.append("\\t");
        default -> {
          if (DisplayText.isUnsafe(letter)) {
            line.append(String.format(Locale.ROOT, "\\u%04x", (int) letter));
          } else {
            line.append(letter);
          }
        }
      }
    }
    line.append('"');
  }
}
