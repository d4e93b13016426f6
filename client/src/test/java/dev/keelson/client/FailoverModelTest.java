package dev.keelson.client;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.keelson.client.FaultyCluster.Setup;
import dev.keelson.client.FaultyMember.Mode;
import dev.keelson.testing.Seeds;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Members fail at random while writes are in progress. No write is executed twice, every outcome is
 * true, and calls succeed while one member is healthy.
 */
@Timeout(120)
@Tag("full")
@Tag("safety")
@Tag("LR16")
class FailoverModelTest {
  private static final int STEPS = 8;

  /** A hung member is only noticed after a part of the timeout, which is an hour here. */
  private static final List<Mode> MODES = List.copyOf(EnumSet.complementOf(EnumSet.of(Mode.HUNG)));

  private final Map<String, CompletableFuture<Long>> writes = new LinkedHashMap<>();

  static Stream<Arguments> cases() {
    return Seeds.of(FailoverModelTest.class, 1, 10)
        .boxed()
        .flatMap(seed -> Stream.of(Setup.values()).map(setup -> Arguments.of(seed, setup)));
  }

  @ParameterizedTest
  @MethodSource("cases")
  void callsSucceedAndNoWriteIsExecutedTwice(long seed, Setup setup) throws Exception {
    var random = new SplittableRandom(seed + setup.name().hashCode());
    try (var cluster = new FaultyCluster();
        var client = cluster.client(setup).build()) {
      for (int step = 0; step < STEPS; step++) {
        int healthy = random.nextInt(3);
        for (int i = 0; i < 3; i++) {
          Mode fault = MODES.get(random.nextInt(MODES.size()));
          cluster.member(i).become(i == healthy ? Mode.HEALTHY : fault);
          for (int more = random.nextInt(3); more > 0; more--) {
            var unused = write(client);
          }
        }
        assertThat(client.kv().get("a")).isEmpty();
        awaitSuccessfulWrite(client);
      }
      cluster.members().forEach(member -> member.become(Mode.HEALTHY));
      for (var write : writes.entrySet()) {
        try {
          write.getValue().get();
          assertThat(cluster.written()).contains(write.getKey());
        } catch (ExecutionException e) {
          assertThat(e).hasCauseInstanceOf(IndefiniteException.class);
        }
      }
      assertThat(cluster.written()).doesNotHaveDuplicates();
    }
  }

  /** A write that was sent to a paused member must wait for it, but later writes must not. */
  private void awaitSuccessfulWrite(KeelsonClient client) {
    int earlier = writes.size();
    await()
        .pollInSameThread()
        .pollInterval(ofMillis(20))
        .atMost(ofSeconds(60))
        .until(
            () -> {
              var unused = write(client);
              return writes.values().stream()
                  .skip(earlier)
                  .anyMatch(write -> write.isDone() && !write.isCompletedExceptionally());
            });
  }

  private CompletableFuture<Long> write(KeelsonClient client) {
    String key = "key" + writes.size();
    var write = client.kv().async().put(key, "1");
    writes.put(key, write);
    return write;
  }
}
