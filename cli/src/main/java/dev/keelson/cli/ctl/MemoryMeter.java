package dev.keelson.cli.ctl;

import java.io.IOException;

/** Reads a member's use of memory from its metrics. */
final class MemoryMeter {
  private static final String METRIC = "process_resident_memory_bytes ";

  private final Settings settings;

  MemoryMeter(Settings settings) {
    this.settings = settings;
  }

  /**
   * The memory that the first endpoint uses.
   *
   * @param when for a failure: {@code before} or {@code after} the keys are put
   */
  double residentBytes(String when) throws CtlException {
    try {
      return read();
    } catch (IOException | IllegalArgumentException e) {
      throw CtlException.failed(
          "could not read process_resident_memory_bytes "
              + when
              + " the put operations: "
              + e.getMessage());
    }
  }

  private double read() throws IOException, CtlException {
    String endpoint = settings.endpoints().getFirst();
    return new MemberPages(settings)
        .get(endpoint, "/metrics")
        .lines()
        .filter(line -> line.startsWith(METRIC))
        .mapToDouble(line -> Double.parseDouble(line.substring(METRIC.length()).strip()))
        .findFirst()
        .orElseThrow(() -> new IOException(endpoint + " has no such metric"));
  }
}
