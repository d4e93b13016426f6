package dev.keelson.bench.suite;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(OS.LINUX)
class ThreadTimesTest {
  @Test
  void busiestThreadIgnoresEarlierWork() {
    var samples = new TreeMap<Instant, Map<Path, Long>>();
    samples.put(Instant.EPOCH, Map.of(Path.of("old"), 900L));
    samples.put(Instant.EPOCH.plusNanos(100), Map.of(Path.of("old"), 910L, Path.of("new"), 25L));

    assertThat(ThreadTimes.busiest(samples)).isEqualTo(0.25);
  }

  @Test
  void findsTheCompilersOfAJvm() {
    var compilers = ThreadTimes.compilers(ProcessHandle.current());

    assertThat(compilers.stream().mapToLong(ThreadTimes::busyNanos).sum()).isPositive();
    assertThat(ThreadTimes.total(ProcessHandle.current())).isPositive();
  }
}
