package dev.keelson.server.api.fair;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.keelson.api.net.ClientSelectors;
import dev.keelson.api.quota.QuotaRule;
import dev.keelson.machine.testing.ManualClock;
import dev.keelson.raft.Bytes;
import dev.keelson.server.api.fair.RateLimits.Limit;
import dev.keelson.server.api.fair.RateMeasures.Action;
import dev.keelson.server.api.fair.RateMeasures.Rate;
import dev.keelson.server.state.auth.Client;
import dev.keelson.server.state.quota.QuotaRules;
import dev.keelson.testing.Seeds;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.slf4j.LoggerFactory;

@Tag("safety")
class RateLimitsTest {
  private static final long MILLI = 1_000_000;
  private static final long SECOND = 1_000 * MILLI;

  // Near an overflow, because only differences of the clock may count.
  private final ManualClock clock = new ManualClock(Long.MAX_VALUE - 5 * SECOND);
  private final RateMeasures measures = new RateMeasures();
  private QuotaRules rules = QuotaRules.NONE;
  private final RateLimits rates = new RateLimits(() -> rules, clock, () -> 0, measures);
  private final Logger logger = (Logger) LoggerFactory.getLogger(RateLimits.class);
  private final ListAppender<ILoggingEvent> log = new ListAppender<>();

  @BeforeEach
  void captureLog() {
    log.start();
    logger.addAppender(log);
    logger.setAdditive(false);
  }

  @AfterEach
  void releaseLog() {
    logger.detachAppender(log);
    logger.setAdditive(true);
  }

  static LongStream seeds() {
    return Seeds.of(RateLimitsTest.class, 10);
  }

  private void set(long writes, long readBytes, boolean warnOnly) {
    var rule =
        QuotaRule.newBuilder()
            .setPattern("/t/*/")
            .setWritesPerSecond(writes)
            .setReadBytesPerSecond(readBytes)
            .setWarnOnly(warnOnly);
    rules = new QuotaRules(List.of(rule.build()));
  }

  @Test
  void clientIsSubjectToEveryRuleThatSelectsIt() {
    var byName =
        QuotaRule.newBuilder()
            .setClient(ClientSelectors.parse("eve"))
            .setWritesPerSecond(2)
            .build();
    var byAddress =
        QuotaRule.newBuilder().setClient(ClientSelectors.parse("fe80::7")).setBlocked(true).build();
    rules = new QuotaRules(List.of(byName, byAddress));
    Function<Client, RateLimits.Decision> write =
        client -> rates.admit(rates.limitsOf(Rate.WRITE, client, Optional.empty()), 0, client);

    assertThat(write.apply(new Client("eve", "10.0.0.1")).clientRule()).isEmpty();
    assertThat(write.apply(new Client("eve", "fe80:0:0:0:0:0:0:7%2")).clientRule())
        .contains(byAddress);
    assertThat(write.apply(new Client("eve", "10.0.0.2")).clientRule()).isEmpty();
    assertThat(write.apply(new Client("eve", "10.0.0.3")).clientRule()).contains(byName);
    assertThat(write.apply(new Client("bob", "10.0.0.3")).waitNanos()).hasValue(0);
  }

  private List<Limit> limits(Rate rate, String... keys) {
    return rates.limitsOf(rate, Stream.of(keys).map(k -> Bytes.wrap(k.getBytes(UTF_8))).toList());
  }

  private OptionalLong admit(Rate rate, String... keys) {
    return rates.admit(limits(rate, keys), SECOND, new Client("eve\n", "10.0.0.7")).waitNanos();
  }

  /** The model counts thousandths of tokens, and adds them every millisecond. */
  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void waitsAndRejectionsMatchBucketsThatAreRefilledStepByStep(long seed) {
    var random = new Random(seed);
    var rate = seed % 2 == 0 ? Rate.WRITE : Rate.READ;
    long perSecond = List.of(1, 2, 5, 10, 20).get(random.nextInt(5));
    set(perSecond, perSecond, false);
    long[] tokens = new long[3];
    Arrays.fill(tokens, 1_000 * perSecond);
    long delayed = 0;
    for (int step = 0; step < 1_000; step++) {
      long millis = random.nextInt(50) == 0 ? 3_000 : random.nextLong(600 / perSecond);
      clock.advance(millis * MILLI);
      Arrays.setAll(tokens, i -> Math.min(1_000 * perSecond, tokens[i] + millis * perSecond));
      int[] used = random.ints(1 + random.nextInt(2), 0, 3).distinct().toArray();
      var keys = Arrays.stream(used).mapToObj(i -> "/t/" + i + "/k").toArray(String[]::new);
      long least = Arrays.stream(used).mapToLong(i -> tokens[i]).min().orElseThrow();
      long wait = Math.max(0, (rate == Rate.WRITE ? 1_000 : 0) - least) * MILLI / perSecond;

      assertThat(admit(rate, keys))
          .isEqualTo(wait > SECOND ? OptionalLong.empty() : OptionalLong.of(wait));

      long each = rate == Rate.WRITE ? 1 : random.nextInt(4);
      if (wait <= SECOND) {
        delayed += wait > 0 ? 1 : 0;
        Arrays.stream(used).forEach(i -> tokens[i] -= 1_000 * each);
        if (rate == Rate.READ) {
          rates.chargeRead(limits(rate, keys), each * used.length);
        }
      }
    }
    assertThat(measures.calls(rate, Action.DELAYED)).isEqualTo(delayed);
  }

  @Test
  void theLogNamesThePrefixTheLimitAndTheClient() {
    set(1, 0, false);
    admit(Rate.WRITE, "/t/a/1", "/t/a/2");
    admit(Rate.WRITE, "/t/a/3");

    assertThat(admit(Rate.WRITE, "/t/b/1", "/t/a/4")).isEmpty();

    assertThat(log.list.getLast().getFormattedMessage())
        .isEqualTo(
            "write rate quota exceeded prefix=\"/t/a/\" pattern=\"/t/*/\" limit=1/s action=rejected"
                + " client=\"eve\\x0a@10.0.0.7\" suppressed=0");
    assertThat(admit(Rate.WRITE, "/t/b/1")).as("a rejected write costs nothing").hasValue(0);
  }

  @Test
  void aWarnOnlyQuotaDelaysNothingAndStopsWarningAfterTheExcess() {
    set(1, 0, true);
    for (int i = 0; i < 100; i++) {
      assertThat(admit(Rate.WRITE, "/t/a/k")).hasValue(0);
    }
    clock.advance(2 * SECOND);
    admit(Rate.WRITE, "/t/a/k");

    assertThat(measures.calls(Rate.WRITE, Action.WARNED)).isEqualTo(99);
  }

  @Test
  void aNewLimitCancelsTheDebt() {
    set(0, 1, false);
    rates.chargeRead(limits(Rate.READ, "/t/a/"), Long.MAX_VALUE);
    assertThat(admit(Rate.READ, "/t/a/")).isEmpty();
    assertThat(rates.hasAny(Rate.WRITE)).isFalse();

    set(1, 2, false);

    assertThat(admit(Rate.READ, "/t/a/")).hasValue(0);
    assertThat(rates.hasAny(Rate.WRITE)).isTrue();
  }

  @Test
  void furtherPrefixesShareOneBucketUntilOthersAreIdle() {
    set(1, 0, false);
    for (int i = 0; i < RateLimits.MAX_BUCKETS + 1_000; i++) {
      admit(Rate.WRITE, "/t/" + i + "/k");
    }
    assertThat(rates.buckets()).isEqualTo(RateLimits.MAX_BUCKETS + 1);
    assertThat(admit(Rate.WRITE, "/t/new/k")).isEmpty();

    clock.advance(2 * SECOND);

    assertThat(admit(Rate.WRITE, "/t/new/k")).hasValue(0);
    assertThat(rates.buckets()).isEqualTo(1);
  }
}
