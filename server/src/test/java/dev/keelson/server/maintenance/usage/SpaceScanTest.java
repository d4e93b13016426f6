package dev.keelson.server.maintenance.usage;

import static dev.keelson.server.maintenance.usage.ScannedStore.request;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.assertj.core.api.Assertions.withinPercentage;

import dev.keelson.api.usage.Space;
import dev.keelson.storage.mvcc.KeyInterval;
import java.time.Duration;
import java.util.List;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SpaceScanTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final int KEPT_PREFIXES = 20;

  private final ScannedStore store = new ScannedStore(KEPT_PREFIXES);

  @BeforeEach
  void scanTheEmptyStore() {
    store.after(Duration.ZERO);
  }

  @AfterEach
  void close() {
    store.close();
  }

  private void everyMinute(int minutes, IntConsumer write) {
    for (int minute = 0; minute < minutes; minute++) {
      write.accept(minute);
      store.after(MINUTE);
    }
  }

  private static String name(Space space) {
    return space.getPrefix().toStringUtf8();
  }

  @Test
  void theForecastNamesTheGrowingPrefixAndNotTheLargest() {
    store.put("/registry/secrets/old/large", 5_000_000);
    everyMinute(20, _ -> {});
    assertThat(store.scan.forecast()).isEmpty();

    everyMinute(
        20,
        minute -> {
          store.put("/registry/events/namespace-" + minute + "/event", 100_000);
          store.put("/registry/pods/default/pod-" + minute, 100);
        });

    var forecast = store.scan.forecast().orElseThrow();
    assertThat(forecast.getPrefix().toStringUtf8()).isEqualTo("/registry/events/");
    assertThat(forecast.getBytesPerHour()).isCloseTo(6_000_000, withinPercentage(1));
    assertThat(forecast.getHistoryShare()).isZero();
    long hours = (ScannedStore.QUOTA_BYTES - 7_000_000) / 6_000_000;
    assertThat(forecast.getSecondsUntilFull()).isCloseTo(hours * 3_600, withinPercentage(1));
    var usage = store.ask(request("/registry/").build());
    assertThat(usage.getGrowthSeconds()).isEqualTo(900);
    assertThat(usage.getChildrenList())
        .extracting(SpaceScanTest::name, child -> child.getGrowthBytes() / 100_000)
        .containsExactly(
            tuple("/registry/secrets/", 0L),
            tuple("/registry/events/", 15L),
            tuple("/registry/pods/", 0L));
  }

  @Test
  void scanSlowsDownWhileTheSizeIsStable() {
    for (int i = 0; i < 3_000; i++) {
      store.put("/app/" + i, 100);
    }
    store.after(MINUTE);
    store.tickNanos = Duration.ofMillis(2).toNanos();
    store.put("/app/small", 1);
    var stable = store.after(MINUTE);

    store.put("/import/large", 100_000);

    assertThat(store.after(MINUTE)).isLessThanOrEqualTo(stable.dividedBy(5));
    assertThat(store.after(Duration.ofSeconds(1))).as("after the import").isEqualTo(stable);
  }

  @Test
  void aFinishedBulkLoadIsNoTrend() {
    everyMinute(3, minute -> store.put("/import/" + minute, 1_000_000));
    assertThat(store.scan.forecast()).isPresent();

    everyMinute(3, _ -> {});

    assertThat(store.scan.forecast()).isEmpty();
  }

  @Test
  void historyIsGrowthOnlyUntilItIsCompacted() {
    everyMinute(20, _ -> store.put("/locks/leader", 10_000));
    assertThat(store.scan.forecast().orElseThrow().getHistoryShare()).isGreaterThan(0.9);

    store.compactAndRemove();

    assertThat(store.scan.forecast()).isEmpty();
    assertThat(store.ask(request("/locks/").build()).getTotal().getGrowthBytes()).isNegative();
  }

  @Test
  void memoryIsFixedAndSmallPrefixesAreStillCounted() {
    for (int tenant = 0; tenant < 2_000; tenant++) {
      store.put("/tenants/" + tenant + "/key", tenant);
    }
    everyMinute(100, _ -> {});
    store.put("/tenants/0/new", 10);

    var trend = store.scan.trend().orElseThrow();
    assertThat(trend.summary().nodes()).hasSize(KEPT_PREFIXES + 1);
    assertThat(trend.samples()).hasSize(61);
    var small = store.ask(request("/tenants/0/").build()).getTotal();
    assertThat(small.getKeys()).isEqualTo(2);
    assertThat(small.getGrowthBytes()).isBetween(100L, 150L);
  }

  @Test
  void aLargePrefixNeedsOneCallAndIncludesLaterWrites() {
    for (int i = 0; i < 3_000; i++) {
      store.put("/app/" + i % 3 + "/" + i, 1);
    }
    store.after(MINUTE);
    store.put("/app/new/key", 1);
    int[] looks = {0};

    // A count of these keys would run out of time at its second look.
    var usage =
        store.ask(request("").build(), List.of(KeyInterval.ALL), () -> ++looks[0] > 1, () -> {});

    assertThat(store.calls).isEqualTo(1);
    assertThat(usage.getTotal().getKeys()).isEqualTo(3_001);
    assertThat(usage.getAgeMillis()).isZero();
  }

  @Test
  void aCompactionAfterTheScanShowsAtOnce() {
    everyMinute(2, _ -> store.put("/app/key", 1));
    assertThat(store.ask(request("/app/").build()).getTotal().getHistoryBytes()).isPositive();

    store.compactAndRemove();

    assertThat(store.ask(request("/app/").build()).getTotal().getHistoryBytes()).isZero();
  }

  @Test
  void cachedFiguresStateTheirAge() {
    store.put("/app/a", 1);
    store.after(MINUTE);
    store.put("/app/b", 1);
    store.tickNanos = Duration.ofSeconds(7).toNanos();

    var usage = store.ask(request("/app/").setCached(true).build());

    assertThat(usage.getTotal().getKeys()).isEqualTo(1);
    assertThat(usage.getRevision()).isEqualTo(store.store.revision() - 1);
    assertThat(usage.getAgeMillis()).isEqualTo(7_000);
  }

  @Test
  void theHeatMapShowsWhenEachChildWasWritten() {
    everyMinute(3, minute -> store.put(minute == 1 ? "/b/key" : "/a/key", 10_000));
    everyMinute(1, _ -> {});

    var map = store.ask(request("").setHeatMap(true).build()).getHeatMap();

    assertThat(map.getColumnsCount()).isEqualTo(4);
    assertThat(map.getRowsList())
        .extracting(
            row -> row.getPrefix().toStringUtf8(),
            row -> row.getWrittenBytesList().stream().map(bytes -> bytes / 10_000).toList())
        .containsExactly(
            tuple("/a/", List.of(1L, 0L, 1L, 0L)), tuple("/b/", List.of(0L, 1L, 0L, 0L)));
  }

  @Test
  void groupsCountEveryKeyOnce() {
    store.put("/registry/pods/default/a", 5_000);
    store.put("/registry/example.com/widgets/default/a", 4_000);
    store.put("/registry/health", 3_000);
    store.put("app/key", 2_000);
    store.put("/plain", 1_000);
    store.after(MINUTE);

    assertThat(store.scan.largestGroups(20))
        .allMatch(group -> group.getKeys() == 1)
        .extracting(SpaceScanTest::name)
        .containsExactly(
            "/registry/pods/", "/registry/example.com/widgets/", "/registry/", "app/", "");
  }
}
