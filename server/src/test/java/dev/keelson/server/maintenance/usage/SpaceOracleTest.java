package dev.keelson.server.maintenance.usage;

import static dev.keelson.server.maintenance.usage.ScannedStore.key;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.keelson.api.mvccpb.KeyValue;
import dev.keelson.api.usage.KeySize;
import dev.keelson.api.usage.Space;
import dev.keelson.api.usage.UsageRequest;
import dev.keelson.api.usage.UsageResponse;
import dev.keelson.storage.mvcc.KeyInterval;
import dev.keelson.storage.mvcc.KeyRange;
import dev.keelson.testing.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Compares usage figures with a full read of the store's values, which they never read. */
@Tag("safety")
class SpaceOracleTest {
  private static final List<String> PIECES =
      List.of("/", "/", "/", "a", "b", "c/", "a.b/", "\0", "\u00ff");

  private final Random random = new Random();

  private record Sum(String name, long keys, long live, long history) {
    static Sum of(Space space) {
      return new Sum(
          space.getPrefix().toString(ISO_8859_1),
          space.getKeys(),
          space.getLiveBytes(),
          space.getHistoryBytes());
    }

    static Sum of(String name, List<Sum> parts) {
      return parts.stream().reduce(new Sum(name, 0, 0, 0), Sum::plus);
    }

    Sum plus(Sum other) {
      return new Sum(name, keys + other.keys, live + other.live, history + other.history);
    }
  }

  static LongStream seeds() {
    return Seeds.of(SpaceOracleTest.class, 2);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void sumsEqualAFullRead(long seed) throws InvalidProtocolBufferException {
    random.setSeed(seed);
    try (var store = new ScannedStore(seed % 2 == 0 ? 10_000 : 12)) {
      store.tickNanos = Duration.ofMillis(5).toNanos(); // each step of a scan is as short as can be
      for (int round = 0; round < 60; round++) {
        write(store, round == 0 ? 400 : random.nextInt(3) * random.nextInt(15));
        if (random.nextInt(8) == 0) {
          store.compact(Math.max(1, store.store.revision() - random.nextInt(60)));
        }
        var compactor = store.store.compactor();
        compactor.step(1 + random.nextInt(600));
        for (int steps = random.nextInt(4); steps > 0; steps--) {
          store.after(Duration.ofSeconds(10));
        }
        var whole = store.ask(UsageRequest.getDefaultInstance());
        // Views see a removal in progress only after the next write.
        boolean removing = compactor.finishedRevision() < compactor.scheduledRevision();
        assertThat(whole.getTotal().getLiveBytes() + whole.getTotal().getHistoryBytes())
            .as("seed %d, round %d", seed, round)
            .isEqualTo(removing ? whole.getStore().getStoredBytes() : store.store.storedBytes());
        check(store, removing, "seed " + seed + ", round " + round);
      }
    }
  }

  private String text(int maxPieces, boolean mayBeLong) {
    var text = new StringBuilder();
    for (int left = 1 + random.nextInt(maxPieces); left > 0; left--) {
      boolean isLong = mayBeLong && random.nextInt(60) == 0;
      text.append(
          isLong
              ? "x".repeat(random.nextBoolean() ? 300 : 1_100)
              : PIECES.get(random.nextInt(PIECES.size())));
    }
    return text.toString();
  }

  private void write(ScannedStore store, int count) {
    for (int i = 0; i < count; i++) {
      switch (random.nextInt(40)) {
        case 0 -> store.delete(new KeyRange.HalfOpen(key("a/" + text(2, false)), key("a0")));
        case 1, 2, 3, 4, 5, 6 -> store.delete(new KeyRange.Single(key(text(3, false))));
        default -> store.put(text(5, true), random.nextInt(200));
      }
    }
  }

  private void check(ScannedStore store, boolean removing, String run)
      throws InvalidProtocolBufferException {
    String prefix = List.of("", "/", text(1, false), text(3, false)).get(random.nextInt(4));
    var request =
        ScannedStore.request(prefix)
            .setLimit(random.nextBoolean() ? 0 : 1 + random.nextInt(4))
            .setAll(random.nextInt(5) == 0)
            .setKeys(random.nextInt(5) == 0)
            .build();
    var readable =
        random.nextInt(5) > 0
            ? List.of(KeyInterval.ofPrefix(key(prefix)))
            : List.of(
                KeyInterval.ofPrefix(key(prefix + "/a")), KeyInterval.ofPrefix(key(prefix + "b")));
    var keys =
        readAll(store).stream()
            .filter(one -> readable.stream().anyMatch(part -> part.contains(key(one.name))))
            .toList();
    long revision = store.store.revision();
    boolean hurried = random.nextBoolean();

    // Writes between the calls of one count must not show in it, but removals would.
    var found = store.ask(request, readable, () -> hurried, () -> write(store, removing ? 0 : 1));

    assertThat(found.getRevision()).as(run).isEqualTo(revision);
    assertThat(found.getRestricted()).as(run).isEqualTo(readable.size() > 1);
    compare(request, keys, found, run);
  }

  private static List<Sum> readAll(ScannedStore store) throws InvalidProtocolBufferException {
    var keys = new TreeMap<String, Sum>();
    try (var view = store.store.openView()) {
      view.content()
          .forEachChange(
              (_, delete, wire) -> {
                String name = KeyValue.parseFrom(wire).getKey().toString(ISO_8859_1);
                var old = keys.getOrDefault(name, new Sum(name, 0, 0, 0));
                long overhead = 64 + 2L * name.length();
                keys.put(
                    name,
                    delete
                        ? new Sum(name, 0, 0, old.history + old.live + overhead)
                        : new Sum(name, 1, overhead + wire.length, old.history + old.live));
              });
    }
    return List.copyOf(keys.values());
  }

  private static void compare(
      UsageRequest request, List<Sum> keys, UsageResponse found, String run) {
    String prefix = request.getPrefix().toString(ISO_8859_1);
    var byChild = new TreeMap<String, Sum>();
    var direct = new ArrayList<Sum>();
    for (var one : keys) {
      int slash = one.name.indexOf('/', Math.max(1, prefix.length()));
      if (slash < 0 || slash >= prefix.length() + 1_024) {
        direct.add(one);
      } else {
        String child = one.name.substring(0, slash + 1);
        byChild.merge(child, Sum.of(child, List.of(one)), Sum::plus);
      }
    }
    var children = new ArrayList<>(byChild.values());
    int listed = children.size();
    if (!request.getAll()) {
      children.sort(Comparator.comparingLong(child -> -child.live - child.history));
      listed = Math.min(listed, request.getLimit() == 0 ? 200 : request.getLimit());
    }
    var others = children.subList(listed, children.size());
    assertThat(Sum.of(found.getTotal())).as(run).isEqualTo(Sum.of(prefix, keys));
    assertThat(found.getChildrenList().stream().map(Sum::of).toList())
        .as(run)
        .isEqualTo(children.subList(0, listed));
    assertThat(Sum.of(found.getDirect())).as(run).isEqualTo(Sum.of("", direct));
    assertThat(Sum.of(found.getOthers())).as(run).isEqualTo(Sum.of("", others));
    assertThat(found.getOtherChildren()).as(run).isEqualTo(others.size());
    if (request.getKeys()) {
      var sizes = keys.stream().map(Sum::live).filter(bytes -> bytes > 0);
      assertThat(found.getLargestKeysList().stream().map(KeySize::getLiveBytes).toList())
          .as(run)
          .isEqualTo(sizes.sorted(Comparator.reverseOrder()).limit(20).toList());
    }
  }
}
