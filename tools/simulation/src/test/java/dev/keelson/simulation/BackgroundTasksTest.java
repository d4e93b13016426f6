package dev.keelson.simulation;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.api.backup.PartHead;
import dev.keelson.machine.net.ReservedPort;
import dev.keelson.machine.work.WorkerThreads;
import dev.keelson.server.KeelsonServer;
import dev.keelson.server.Machine;
import dev.keelson.server.StartException;
import dev.keelson.server.config.ConfigException;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.server.replication.transport.PeerFilter;
import dev.keelson.testing.Seeds;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The simulator runs the background tasks of a server, and checks the backups that they write. */
@Tag("full")
@Tag("safety")
@Tag("I34")
class BackgroundTasksTest {
  private static final Settings.Tasks ALL = new Settings.Tasks(1, 5, 5, 3_000_000_000L, 0);

  /** These watch or serve sockets and certificates. */
  private static final Set<String> ONLY_IN_SERVER =
      Set.of("keelson-certificates", "keelson-overview", "keelson-watchdog");

  private final QuietLogs quiet = new QuietLogs();

  @AfterEach
  void restoreLogs() {
    quiet.close();
  }

  private static Plan plan(long seed) {
    var drawn = Plan.draw(seed);
    return drawn.with(drawn.settings().with(ALL));
  }

  private static Plan withoutFaults(long seed) {
    var scenario = new Scenario(new Chance(seed), plan(seed).settings());
    scenario.voters(3);
    scenario.clients(1, 0, 0);
    scenario.busy(200, 0);
    return scenario.plan(seed);
  }

  @Test
  void serverAndSimulatorStartTheSameWorkers(@TempDir Path directory)
      throws ConfigException, StartException {
    var world = new World(withoutFaults(1), Planted.NOTHING);
    world.run();
    var simulated = new TreeSet<>(world.startedWorkers());
    simulated.remove("keelson-wal-prepare"); // starts only when a WAL segment fills up
    var served = workersOfAServer(directory);
    served.removeAll(ONLY_IN_SERVER);

    assertThat(served).containsExactlyInAnyOrderElementsOf(simulated);
  }

  private static Set<String> workersOfAServer(Path directory)
      throws ConfigException, StartException {
    Set<String> started = ConcurrentHashMap.newKeySet();
    var workers =
        new WorkerThreads()
            .wrapping(
                (name, round) -> {
                  started.add(name);
                  return round;
                });
    try (var clients = ReservedPort.any();
        var peers = ReservedPort.any();
        var absent = ReservedPort.any()) {
      var config =
          ServerConfig.of(
              "--name=a",
              "--data-dir=" + directory.resolve("data"),
              "--backup-dir=" + directory.resolve("backups"),
              "--auto-compaction-retention=1h",
              "--listen-client-urls=http://" + clients.endpoint(),
              "--advertise-client-urls=http://" + clients.endpoint(),
              "--listen-peer-urls=http://" + peers.endpoint(),
              "--initial-advertise-peer-urls=http://" + peers.endpoint(),
              "--initial-cluster=a=http://%s,b=http://%s"
                  .formatted(peers.endpoint(), absent.endpoint()));
      KeelsonServer.start(config, Machine.shared(config, 1L << 28, workers, PeerFilter.OPEN))
          .close();
    }
    return started;
  }

  static LongStream seeds() {
    return Seeds.of(BackgroundTasksTest.class, 2, 50);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void everyInvariantHoldsWithAllTasks(long seed) {
    assertThat(Simulation.run(plan(seed)).failure().map(Simulation.Failure::report)).isEmpty();
  }

  @Test
  void checkComparesRestoredRevisions() {
    var result = Simulation.run(withoutFaults(1));

    assertThat(result.failure().map(Simulation.Failure::report)).isEmpty();
    assertThat(result.counts().get("revisions restored from backups")).isGreaterThan(20);
  }

  private static int crc(byte[] bytes, int from, int to) {
    var crc = new CRC32C();
    crc.update(bytes, from, to - from);
    return (int) crc.getValue();
  }

  /** The head has a checksum of the header, and the header one of the head. */
  private static void updateHead(byte[] bytes, int end) {
    var part = ByteBuffer.wrap(bytes);
    int start = 6 * Integer.BYTES;
    var fields = ByteBuffer.allocate(3 * Integer.BYTES);
    IntStream.of(1, 3, 5).forEach(field -> fields.putInt(part.getInt(field * Integer.BYTES)));
    try {
      var head = PartHead.parseFrom(part.slice(start, end - start)).toBuilder();
      part.put(
          start,
          head.setHeaderCrc(crc(fields.array(), 0, fields.capacity())).build().toByteArray());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    part.putInt(4 * Integer.BYTES, crc(bytes, start, end));
  }

  /** The checksums are right, so only a comparison with the history can find this. */
  @Test
  @Tag("mutants")
  void backupsThatSaveAWrongValueAreFound() {
    var wrongValue =
        new Planted() {
          @Override
          public byte[] backedUp(byte[] part) {
            var header = ByteBuffer.wrap(part);
            int content = 6 * Integer.BYTES + header.getInt(2 * Integer.BYTES);
            int value = new String(part, ISO_8859_1).indexOf("w0-", content);
            if (value > 0) {
              part[value] = 'x';
              header.putInt(5 * Integer.BYTES, crc(part, content, part.length));
              updateHead(part, content);
            }
            return part;
          }
        };

    var failure = Simulation.run(withoutFaults(1), wrongValue).failure().orElseThrow();

    assertThat(failure.invariant()).isEqualTo(BackupCheck.INVARIANT);
    assertThat(failure.message()).contains("x0-");
  }
}
