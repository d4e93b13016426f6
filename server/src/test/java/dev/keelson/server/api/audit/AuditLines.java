package dev.keelson.server.api.audit;

import static org.awaitility.Awaitility.await;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Predicate;

/** Reads an audit log while it is written. */
final class AuditLines {
  private AuditLines() {}

  static List<JsonObject> of(Path file) throws IOException {
    return Files.readAllLines(file).stream()
        .map(line -> JsonParser.parseString(line).getAsJsonObject())
        .toList();
  }

  /** The last line as text, without its time, once it matches. */
  static String awaitLast(Path file, Predicate<String> wanted) {
    return until(
        () -> {
          var last = of(file).getLast();
          last.remove("time");
          return last.toString().replace('"', '\'');
        },
        wanted);
  }

  static <T> T until(Callable<T> value, Predicate<T> wanted) {
    return await()
        .atMost(Duration.ofMinutes(1))
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(2))
        .ignoreExceptions()
        .until(value, wanted);
  }
}
