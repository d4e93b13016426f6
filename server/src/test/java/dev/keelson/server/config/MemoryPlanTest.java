package dev.keelson.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MemoryPlanTest {
  @ParameterizedTest
  @CsvSource({
    "512, 256, 1, --name=m, 0", "1024, 128, 1, --name=m, 0", "2048, 512, 1, --name=m, 384",
        "24576, 512, 1, --name=m, 6016", "24576, 512, 3, --name=m, 1920",
    "4608, 4096, 1, --name=m, 0", "8192, 512, 1, --block-cache-bytes=2GiB, 0",
        "8192, 512, 1, --memory-bytes=6GiB, 5120", "4096, 512, 1, --memory-bytes=6GiB, 3072",
        "2048, 1024, 1, --max-request-bytes=32MiB, 0"
  })
  void cacheFollowsFromTheMemory(long available, long heap, int members, String flag, long cache)
      throws ConfigException {
    var plan = new MemoryPlan(OptionalLong.of(available << 20), heap << 20, members);

    assertThat(plan.cacheBytes(ServerConfig.of(flag))).isEqualTo(cache << 20);
  }

  @ParameterizedTest
  @CsvSource({"256, --name=m", "4096, --name=m", "512, --block-cache-bytes=256MiB"})
  void recommendedSizeGivesTheCacheWhatItNeeds(long heap, String flag) throws ConfigException {
    var plan = new MemoryPlan(OptionalLong.empty(), heap << 20, 1);
    long total = plan.totalBytesFor(1L << 30, ServerConfig.of(flag));

    assertThat(plan.cacheBytes(ServerConfig.of(flag, "--memory-bytes=" + total)))
        .isBetween(1L << 30, 3L << 29);
  }

  @Test
  void unknownMemoryIsUsedOnlyWithTheFlag() throws ConfigException {
    var plan = new MemoryPlan(OptionalLong.empty(), 512 << 20, 1);

    assertThat(plan.cacheBytes(ServerConfig.of())).isZero();
    assertThat(plan.cacheBytes(ServerConfig.of("--memory-bytes=4GiB"))).isEqualTo(3L << 30);
  }

  @Test
  void sizeThatTheHeapExceedsIsRefused() {
    assertThatThrownBy(() -> ServerConfig.of("--memory-bytes=100MiB"))
        .hasMessageContainingAll("--memory-bytes", "at least", "KEELSON_JAVA_OPTS=-Xmx");
  }
}
