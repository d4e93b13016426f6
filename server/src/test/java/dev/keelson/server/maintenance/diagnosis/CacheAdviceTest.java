package dev.keelson.server.maintenance.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CacheAdviceTest {
  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "too small, 62, 500, 50000, 1",
    "restarted, 20, 500, 50000, 0",
    "all keys fit, 62, 70, 50000, 0",
    "keys in use fit, 62, 500, 10000, 0"
  })
  void advisesMoreMemoryOnlyIfItWouldHelp(
      String name, long used, long needed, long misses, int notes) {
    var metrics =
        MetricsPage.parse(
            """
            keelson_value_cache_limit_bytes 67108864
            keelson_value_cache_bytes %d
            keelson_value_cache_needed_bytes %d
            keelson_value_cache_misses_total %d
            keelson_value_cache_hits_total 50000
            keelson_memory_recommended_bytes 1598029000
            """
                .formatted(used << 20, needed << 20, misses));
    var pages = new Probe.Pages(Probe.Pages.NONE.health(), metrics, "", false, 0);
    var probe =
        new Probe(
            "m:2379",
            Optional.empty(),
            List.of(),
            pages,
            Optional.empty(),
            Optional.empty(),
            List.of());

    assertThat(MemberChecks.of(name, probe, Optional.empty()))
        .hasSize(notes)
        .allSatisfy(
            note -> assertThat(note.toString()).contains("NOTE", "50%", "--memory-bytes=1524MiB"));
  }
}
