package dev.keelson.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.keelson.server.Machine;
import dev.keelson.server.Scrape;
import dev.keelson.server.StartException;
import dev.keelson.server.TestCluster;
import dev.keelson.server.replication.transport.MemberTransport;
import dev.keelson.server.replication.transport.PeerFilter;
import dev.keelson.server.replication.transport.PeerListener;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.Random;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** Fills and corrupts the stores of a {@link TestCluster}. */
final class StoreDamage {
  static final Duration PATIENCE = Duration.ofMinutes(2);
  static final int KEYS = 60;

  private StoreDamage() {}

  /** A cluster that flushes often, and keeps little of its WAL. */
  static TestCluster cluster(Path directory, int members, String... moreFlags) {
    var flags =
        Stream.of("--snapshot-count=50", "--snapshot-catchup-entries=1", "--election-timeout=6000");
    return new TestCluster(
        directory, members, Stream.concat(flags, Stream.of(moreFlags)).toArray(String[]::new));
  }

  static void fill(TestCluster cluster, int member) {
    var random = new Random(1);
    for (int i = 0; i < KEYS; i++) {
      var value = new byte[4_000];
      random.nextBytes(value);
      cluster.client(member).put("key-" + i, Base64.getEncoder().encodeToString(value));
    }
  }

  /** Corrupts a block of values, once the store has flushed them. */
  static void corruptValues(Path home, long offset) {
    await().atMost(PATIENCE).ignoreExceptions().until(() -> tryToCorrupt(home, offset));
  }

  private static boolean tryToCorrupt(Path home, long offset) throws IOException {
    try (var files = Files.walk(home.resolve("state"))) {
      var table =
          files
              .filter(file -> file.toString().endsWith(".sst") && file.toFile().length() > 100_000)
              .findFirst();
      if (table.isPresent()) {
        try (var file = new RandomAccessFile(table.get().toFile(), "rw")) {
          file.seek(offset);
          file.writeLong(0);
        }
      }
      return table.isPresent();
    }
  }

  /** Corrupts values that no cache holds, by a restart. */
  static void corruptUncached(TestCluster cluster, int member, long offset)
      throws StartException, InterruptedException {
    cluster.stop(member);
    corruptValues(cluster.home(member), offset);
    cluster.start(member);
    assertThat(cluster.server(member).awaitServing()).isTrue();
  }

  /** While the condition holds, the member offers no store for a repair, like 0.3.0. */
  static Machine withholdingItsStore(Machine own, BooleanSupplier withholds) {
    var peers =
        new PeerFilter() {
          @Override
          public MemberTransport outgoing(long self, MemberTransport transport) {
            return transport;
          }

          @Override
          public PeerListener incoming(long self, PeerListener listener) {
            return (PeerListener)
                Proxy.newProxyInstance(
                    PeerListener.class.getClassLoader(),
                    new Class<?>[] {PeerListener.class},
                    (_, method, arguments) ->
                        method.getName().equals("snapshotIndex") && withholds.getAsBoolean()
                            ? (Object) 0L
                            : method.invoke(listener, arguments));
          }
        };
    return new Machine(own.tuning(), own.workers(), own.disk(), own.engines(), own.space(), peers);
  }

  static void awaitCorrupt(TestCluster cluster, int member) {
    String inUse =
        "keelson_disk_corrupt_copies{directory=\"%s\",state=\"in_use\"}"
            .formatted(cluster.dataDir(member));
    await().atMost(PATIENCE).until(() -> Scrape.of(cluster.clientPort(member)).value(inUse) == 1);
  }

  static double storeRepairs(TestCluster cluster, int member) {
    return Scrape.of(cluster.clientPort(member))
        .value("keelson_disk_repairs_total{part=\"store\"}");
  }

  /** Awaits a repair in place, after which the member has the data of an intact one. */
  static void awaitRepair(TestCluster cluster, int member, int intact) {
    await().atMost(PATIENCE).until(() -> storeRepairs(cluster, member) >= 1);
    long revision =
        await()
            .atMost(PATIENCE)
            .ignoreExceptions()
            .until(() -> cluster.client(member).put("after", "repair"), _ -> true);
    assertThat(cluster.client(intact).get("after")).isEqualTo("repair");
    assertThat(cluster.client(member).hash(revision).getHash())
        .isEqualTo(cluster.client(intact).hash(revision).getHash());
    assertThat(cluster.dataDir(member).resolve("member.lost")).doesNotExist();
  }
}
