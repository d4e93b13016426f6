package dev.keelson.server.state.watch;

import static dev.keelson.server.state.watch.WatchWorld.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.raft.Bytes;
import dev.keelson.storage.mvcc.KeyRange;
import dev.keelson.testing.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Random writes, clients that connect, stall, cancel, leave and resume, compactions, snapshots and
 * scans in any order, with bounds so small that every path is taken. Compares what each watcher has
 * received with the list of all changes. Clients that read must receive everything while the others
 * stay stalled.
 */
@Tag("safety")
class WatchHubModelTest {
  private static final int STEPS = 1_500;
  private static final String[] KEYS = {"a", "aa", "ab", "b", "ba", "c", "d", "dd"};

  static LongStream seeds() {
    return Seeds.of(WatchHubModelTest.class, 60);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  @Tag("W11")
  @Tag("W12")
  @Tag("W26")
  @Tag("WA-fair")
  void everyWatcherHearsExactlyItsPartOfHistory(long seed) {
    new Run(seed).run();
  }

  private static final class Run {
    final Random random;
    final WatchWorld world;
    final List<CheckedClient> clients = new ArrayList<>();

    Run(long seed) {
      random = new Random(seed);
      int roomy = random.nextInt(4);
      var limits =
          new WatchLimits(
              50,
              1 << 20,
              1 << roomy,
              400L << roomy,
              (random.nextBoolean() ? 2_000L : 1_200L) << random.nextInt(roomy + 1),
              500L << (2 * roomy),
              1 + random.nextInt(10),
              300L << roomy,
              600L << roomy,
              1 + random.nextInt(40),
              2_000L * random.nextInt(6),
              1L << (8 + 2 * (seed % 5)));
      world = new WatchWorld(limits, seed);
    }

    void run() {
      for (int step = 0; step < STEPS; step++) {
        switch (random.nextInt(20)) {
          case 0, 1, 2, 3, 4, 5 -> write();
          case 6 -> world.announce();
          case 7 -> finishRead();
          case 8, 9, 10 -> world.hub.turn();
          case 11 -> world.scan();
          case 12 -> connect();
          case 13 -> client(this::create);
          case 14 -> client(this::cancel);
          case 15 -> client(client -> client.outlet.stalled = random.nextBoolean());
          case 16 -> client(client -> client.outlet.take());
          case 17 -> client(client -> client.outlet.stream.requestProgress());
          case 18 -> reconnect();
          default -> rarely();
        }
        clients.forEach(CheckedClient::check);
        if (step % 250 == 249) {
          checkThatReadersDoNotWait();
        }
      }
      clients.forEach(client -> client.outlet.stalled = false);
      world.announce();
      for (int i = 0; i < 2_000; i++) {
        clients.forEach(client -> client.outlet.take());
        world.settle();
      }
      clients.forEach(CheckedClient::check);
      clients.forEach(CheckedClient::checkComplete);
      clients.forEach(client -> client.outlet.stream.close());
      world.settle();
      assertThat(world.isIdle()).isTrue();
    }

    private void checkThatReadersDoNotWait() {
      var readers =
          clients.stream().filter(one -> !one.outlet.stalled && !one.outlet.evicted).toList();
      world.announce();
      readers.forEach(reader -> reader.outlet.take());
      // Each stalled client in turn may take the memory before it is recognized.
      for (int i = readers.size(); i <= clients.size(); i++) {
        world.outwaitStalledClients();
      }
      clients.forEach(CheckedClient::check);
      readers.forEach(CheckedClient::checkComplete);
      assertThat(readers).noneMatch(reader -> reader.outlet.evicted);
      clients.removeIf(client -> client.outlet.evicted);
    }

    private void finishRead() {
      if (!world.reads.isEmpty()) {
        world.reads.remove(random.nextInt(world.reads.size())).run();
      }
    }

    private void write() {
      world.store.setWatched(random.nextInt(4) > 0);
      world.commit(
          txn -> {
            for (int i = random.nextInt(10) == 0 ? random.nextInt(12) : 0; i >= 0; i--) {
              var key = bytes(KEYS[random.nextInt(KEYS.length)]);
              if (random.nextInt(4) == 0) {
                txn.deleteRange(new KeyRange.Single(key));
              } else {
                txn.put(key, bytes("v".repeat(random.nextInt(60))), 0);
              }
            }
          });
      if (random.nextInt(3) > 0) {
        world.announce();
      }
    }

    private void rarely() {
      switch (random.nextInt(6)) {
        case 0 -> {
          long target = world.revision() - random.nextInt(30);
          if (target > 0) {
            world.compact(target);
          }
        }
        case 1 -> world.replace();
        case 2 -> client(this::close);
        default -> world.passMillis(random.nextInt(1_200));
      }
    }

    private void connect() {
      if (clients.size() < 6) {
        clients.add(new CheckedClient(world));
      }
    }

    /** Resumes every watcher of an ended client on another one (W19). */
    private void reconnect() {
      client(
          client -> {
            close(client);
            var next = new CheckedClient(world);
            for (var heard : client.heard) {
              if (heard.isOpen()) {
                create(next, heard.range, heard.told + 1, heard.options);
              }
            }
            clients.add(next);
          });
    }

    private void client(java.util.function.Consumer<CheckedClient> action) {
      if (!clients.isEmpty()) {
        action.accept(clients.get(random.nextInt(clients.size())));
      }
    }

    private void create(CheckedClient client) {
      var from = bytes(KEYS[random.nextInt(KEYS.length)]);
      var range =
          switch (random.nextInt(4)) {
            case 0 -> new KeyRange.From(from);
            case 1 -> new KeyRange.HalfOpen(from, Bytes.wrap(new byte[] {'z'}));
            default -> new KeyRange.Single(from);
          };
      long start =
          switch (random.nextInt(3)) {
            case 0 -> 0;
            case 1 -> Math.max(1, world.revision() - random.nextInt(60));
            default -> world.revision() + random.nextInt(5);
          };
      var options =
          new WatchSpec.Options(
              random.nextInt(5) > 0,
              random.nextInt(5) > 0,
              random.nextBoolean(),
              random.nextBoolean(),
              false);
      create(client, range, start, options);
    }

    private static void create(
        CheckedClient client, KeyRange range, long start, WatchSpec.Options options) {
      if (client.heard.size() < 6) {
        client.create(range, start, options);
      }
    }

    private void cancel(CheckedClient client) {
      if (!client.heard.isEmpty()) {
        client.outlet.stream.cancel(client.heard.get(random.nextInt(client.heard.size())).id);
      }
    }

    private void close(CheckedClient client) {
      world.hub.turn();
      client.check();
      client.outlet.stream.close();
      clients.remove(client);
    }
  }
}
