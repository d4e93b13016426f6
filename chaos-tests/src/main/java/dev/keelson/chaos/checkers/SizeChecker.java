package dev.keelson.chaos.checkers;

import dev.keelson.chaos.history.Footprint;
import dev.keelson.chaos.history.Observation.Size;
import java.util.List;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/**
 * No member grows without bound: its smallest size in the second half of a run is hardly greater
 * than in the first. Short peaks do not count.
 */
public final class SizeChecker implements Checker {
  /**
   * @param mayGrow by buffers, files and threads that a young member has not created yet
   */
  private record Measure(String name, ToLongFunction<Footprint> of, long mayGrow) {}

  private static final List<Measure> MEASURES =
      List.of(
          new Measure("MiB of memory", size -> size.memoryBytes() >> 20, 512),
          new Measure("threads", Footprint::threads, 30),
          new Measure("connections", size -> size.descriptors() - size.files(), 60),
          new Measure("files", Footprint::files, 200),
          new Measure("MiB of data", size -> size.dataBytes() >> 20, 1_024));

  @Override
  public boolean needsLog() {
    return false;
  }

  @Override
  public void check(Ledger ledger, Findings findings) {
    List<Size> sizes = ledger.history().observations(Size.class);
    findings.checked("sizes", sizes.size());
    sizes.stream()
        .collect(Collectors.groupingBy(Size::member))
        .values()
        .forEach(ofOne -> MEASURES.forEach(measure -> judge(ofOne, measure, findings)));
  }

  private static void judge(List<Size> sizes, Measure measure, Findings findings) {
    int half = sizes.size() / 2;
    long first = least(sizes.subList(0, half), measure);
    long second = least(sizes.subList(half, sizes.size()), measure);
    if (half > 0 && second - first > measure.mayGrow()) {
      findings.violation(
          "growth",
          "member %d used %d %s at first, and later never less than %d"
              .formatted(sizes.getFirst().member(), first, measure.name(), second),
          sizes.getFirst(),
          sizes.getLast());
    }
  }

  private static long least(List<Size> sizes, Measure measure) {
    return sizes.stream().map(Size::footprint).mapToLong(measure.of()).min().orElse(0);
  }
}
