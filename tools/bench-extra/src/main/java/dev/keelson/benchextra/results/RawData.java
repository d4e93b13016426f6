package dev.keelson.benchextra.results;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.DSYNC;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Every run as a line of JSON. Lines are only appended, so an interruption loses only one run. */
record RawData(Path file) {
  private static final Gson GSON = new GsonBuilder().disableHtmlEscaping().create();

  /**
   * The last attempt of each run, and all unsafe attempts. A line that an interruption has cut
   * short is ignored.
   */
  List<Run> runs() throws IOException {
    var runs = new ArrayList<Run>();
    var lines = text().lines().toList();
    for (int i = 0; i < lines.size(); i++) {
      String line = lines.get(i);
      try {
        Run run = complete(GSON.fromJson(line, Run.class));
        runs.removeIf(
            earlier -> earlier.is(run.step(), run.round(), run.store()) && !earlier.isUnsafe());
        runs.add(run);
      } catch (RuntimeException e) {
        // Gson has no common exception for bad syntax, a missing field and a wrong type.
        if (!line.isBlank() && !isCutShort(line)) {
          throw new IOException(
              "cannot read %s: line %d is not a run of ./dev results".formatted(file, i + 1), e);
        }
      }
    }
    return runs;
  }

  private static boolean isCutShort(String line) {
    String start = "{\"step\":";
    return (start.startsWith(line) || line.startsWith(start)) && !line.endsWith("]}}");
  }

  private static Run complete(Run run) {
    var origin = run.origin();
    Stream.of(run.step(), run.store(), run.command(), run.startedAt(), run.failure())
        .forEach(Objects::requireNonNull);
    Stream.of(origin.commit(), origin.etcd(), origin.build(), origin.machine())
        .forEach(Objects::requireNonNull);
    Stream.of(run.found().figures(), run.found().notes()).forEach(Objects::requireNonNull);
    return run;
  }

  void add(Run run) throws IOException {
    Files.createDirectories(file.toAbsolutePath().getParent());
    String before = text();
    String separator = before.isEmpty() || before.endsWith("\n") ? "" : "\n";
    Files.writeString(file, separator + lines(List.of(run)), CREATE, APPEND, DSYNC);
  }

  static String lines(List<Run> runs) {
    return runs.stream().map(run -> GSON.toJson(run) + "\n").collect(Collectors.joining());
  }

  private String text() throws IOException {
    return Files.exists(file) ? new String(Files.readAllBytes(file), StandardCharsets.UTF_8) : "";
  }
}
