package dev.keelson.benchextra.results;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** A known kind of loss to etcd: a line of {@code causes.txt}, which describes its own format. */
record Loss(String name, List<Metric> metrics, String cause, String workaround) {
  static List<Loss> read(Path file) throws IOException {
    var losses = new ArrayList<Loss>();
    for (String line : Files.readAllLines(file)) {
      if (line.isBlank() || line.startsWith("#")) {
        continue;
      }
      String[] fields = line.split(" \\| ", -1);
      if (fields.length != 4) {
        throw new IOException(file + ": expected LOSS | METRICS | CAUSE | WORKAROUND: " + line);
      }
      try {
        var metrics = Stream.of(fields[1].split(" ", -1)).map(Metric::valueOf).toList();
        losses.add(new Loss(fields[0], metrics, fields[2], fields[3]));
      } catch (IllegalArgumentException e) {
        throw new IOException(file + ": unknown metric in " + fields[1], e);
      }
    }
    return losses;
  }
}
