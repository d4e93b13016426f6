package dev.keelson.benchextra.results;

import static dev.keelson.benchextra.results.Subjects.ETCD;

import dev.keelson.bench.suite.Store;
import dev.keelson.benchextra.results.Figures.Row;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Known causes of failed fault tests and of etcd's leads. The file describes its own format. */
record Causes(List<Cause> known) {
  /** A line of the file. */
  record Cause(Pattern figures, String builds, String cause, String workaround) {
    boolean explains(Row row, String store) {
      return figures.matcher(row.step().label() + ": " + row.title()).find()
          && (builds.equals("both")
              || builds.equals(store.equals(Store.NATIVE) ? "native" : "jvm"));
    }
  }

  /** Figures with the same explanation, the clearest first. */
  record Loss(List<Row> rows, String cause, String workaround) {}

  static Causes read(Path file) throws IOException {
    var known = new ArrayList<Cause>();
    for (String line : Files.readAllLines(file)) {
      if (line.isBlank() || line.startsWith("#")) {
        continue;
      }
      String[] fields = line.split(" \\| ", -1);
      if (fields.length != 4 || !fields[1].matches("jvm|native|both")) {
        throw new IOException(
            file + ": expected FIGURES | jvm, native or both | CAUSE | WORKAROUND, not: " + line);
      }
      try {
        known.add(new Cause(Pattern.compile(fields[0]), fields[1], fields[2], fields[3]));
      } catch (PatternSyntaxException e) {
        throw new IOException(file + ": invalid regular expression: " + fields[0], e);
      }
    }
    return new Causes(known);
  }

  /** A sentence to append to a note of a fault test; empty if the cause is unknown. */
  String ofFailure(Step step, String note) {
    return known.stream()
        .filter(one -> one.figures.matcher(step.label() + ": " + note).find())
        .findFirst()
        .map(one -> " Cause: " + one.cause + ".")
        .orElse("");
  }

  /** The figures in which etcd is better than a build of Keelson, the clearest first. */
  List<Loss> losses(List<Row> rows) {
    var groups = new LinkedHashMap<List<String>, List<Row>>();
    rows.stream()
        .filter(row -> row.builds().stream().anyMatch(row::etcdBeats))
        .sorted(Comparator.comparingDouble(Causes::worst).reversed())
        .forEach(row -> groups.computeIfAbsent(explain(row), _ -> new ArrayList<>()).add(row));
    return groups.entrySet().stream()
        .map(group -> new Loss(group.getValue(), group.getKey().get(0), group.getKey().get(1)))
        .toList();
  }

  private static double worst(Row row) {
    return row.builds().stream().mapToDouble(store -> row.handicap(store, ETCD)).max().orElse(0);
  }

  /** The cause and the workaround. Figures without a known cause get a key of their own. */
  private List<String> explain(Row row) {
    Map<String, String> workarounds = new LinkedHashMap<>();
    boolean explained = false;
    for (String store : row.builds().stream().filter(row::etcdBeats).toList()) {
      String build = store.equals(Store.NATIVE) ? "Native: " : "JVM: ";
      var cause = known.stream().filter(one -> one.explains(row, store)).findFirst();
      explained |= cause.isPresent();
      workarounds.put(
          cause
              .map(one -> (one.builds.equals("both") ? "" : build) + one.cause)
              .orElse(build + "not profiled"),
          cause.map(Cause::workaround).orElse("None"));
    }
    boolean nativeHelps = row.builds().contains(Store.NATIVE) && !row.etcdBeats(Store.NATIVE);
    String remedies =
        Stream.concat(
                Stream.of(nativeHelps ? "Use the native build" : "None"),
                workarounds.values().stream())
            .filter(one -> !one.equals("None"))
            .distinct()
            .collect(Collectors.joining(". "));
    return List.of(
        explained ? String.join(". ", workarounds.keySet()) : "Not profiled",
        remedies.isEmpty() ? "None" : remedies,
        explained ? "" : row.step() + row.title());
  }
}
