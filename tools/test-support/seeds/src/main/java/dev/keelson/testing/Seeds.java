package dev.keelson.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.LongStream;

/**
 * Supplies the seeds of all randomized tests: those in {@code saved-seeds.txt}, which once found a
 * bug, and new ones that are derived from the commit. Each commit thus explores other cases, and
 * every run of one commit explores the same.
 *
 * <p>{@code -Dkeelson.seed=N} runs one seed, {@code -Dkeelson.seeds=N} sets the number of new
 * seeds, and {@code -Dkeelson.commit=TEXT} derives them from another commit or any text.
 */
public final class Seeds {
  private static final int EXTENDED_FACTOR = 5;
  private static final long LIMIT = 1_000_000_000;
  private static final Map<Class<?>, Set<Long>> ISSUED = new ConcurrentHashMap<>();

  private Seeds() {}

  /** As {@link #of(Class, int, int)}, with five times as many seeds in the extended tier. */
  public static LongStream of(Class<?> test, int count) {
    return of(test, count, count * EXTENDED_FACTOR);
  }

  /**
   * Returns the saved seeds of a test, followed by consecutive new ones. The quick tier gets a
   * single new seed.
   *
   * @param full the number of new seeds on every commit
   * @param extended the number of new seeds in the extended tier
   */
  public static LongStream of(Class<?> test, int full, int extended) {
    if (isPinned() || (Tier.current() == Tier.QUICK && Long.getLong("keelson.seeds") == null)) {
      return LongStream.of(one(test));
    }
    long first = first(test);
    long count = Long.getLong("keelson.seeds", Tier.choose(full, extended));
    return issue(test, LongStream.concat(saved(test), LongStream.range(first, first + count)));
  }

  /** Returns one new seed, for a test that draws many cases from it. */
  public static long one(Class<?> test) {
    long seed = Long.getLong("keelson.seed", first(test));
    return issue(test, LongStream.of(seed)).findFirst().orElseThrow();
  }

  /**
   * Returns the numbers below {@code count} in the extended tier. Otherwise returns every {@code
   * step}th of them, from an offset that the seed chooses, so that commits cover different ones.
   */
  public static long[] sample(Class<?> test, long count, int step) {
    int stride = Tier.choose(step, 1);
    return LongStream.iterate(Math.floorMod(one(test), stride), i -> i < count, i -> i + stride)
        .toArray();
  }

  /** Whether the user has asked for one particular seed. */
  public static boolean isPinned() {
    return Long.getLong("keelson.seed") != null;
  }

  /** The seeds that a test class, its superclasses or its enclosing classes have requested. */
  static List<Long> issuedTo(Class<?> test) {
    return ISSUED.entrySet().stream()
        .filter(entry -> isPartOf(test, entry.getKey()))
        .flatMap(entry -> entry.getValue().stream())
        .distinct()
        .toList();
  }

  private static boolean isPartOf(Class<?> test, Class<?> owner) {
    Class<?> outer = test.getEnclosingClass();
    return owner.isAssignableFrom(test) || (outer != null && isPartOf(outer, owner));
  }

  private static LongStream issue(Class<?> test, LongStream stream) {
    List<Long> seeds = stream.distinct().boxed().toList();
    if (ISSUED.computeIfAbsent(test, key -> ConcurrentHashMap.newKeySet()).addAll(seeds)) {
      System.out.println("Seeds of " + test.getSimpleName() + ": " + seeds);
    }
    return seeds.stream().mapToLong(Long::longValue);
  }

  private static long first(Class<?> test) {
    long hash =
        (Commit.id() + test.getName()).chars().asLongStream().reduce(0, (a, b) -> 31 * a + b);
    return new SplittableRandom(hash).nextLong(LIMIT);
  }

  private static LongStream saved(Class<?> test) {
    try (InputStream in = Seeds.class.getResourceAsStream("saved-seeds.txt")) {
      return new String(Objects.requireNonNull(in).readAllBytes(), UTF_8)
          .lines()
          .map(line -> line.split(" +", 3))
          .filter(words -> words[0].equals(test.getName()))
          .mapToLong(words -> Long.parseLong(words[1]));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
