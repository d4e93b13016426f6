package dev.keelson.cli.ctl;

import dev.keelson.cli.ctl.print.JsonObject;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.function.Consumer;

/** The lines that etcdutl logs to standard error, and that scripts look for. */
final class EtcdLog {
  private EtcdLog() {}

  static void info(Session session, String message, Consumer<JsonObject> fields) {
    var now = OffsetDateTime.now(ZoneId.systemDefault()).truncatedTo(ChronoUnit.SECONDS);
    String time = DateTimeFormatter.ISO_OFFSET_DATE_TIME.format(now);
    session.terminal().say(time + "\tinfo\t" + message + "\t" + JsonObject.of(fields));
  }
}
