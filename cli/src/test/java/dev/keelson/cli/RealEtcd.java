package dev.keelson.cli;

import static org.awaitility.Awaitility.await;

import dev.keelson.member.testing.External;
import dev.keelson.member.testing.TestProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Debian's etcd, or the one that {@code -Dkeelson.etcd=FILE} names. */
final class RealEtcd {
  private static final Path BINARY = External.REFERENCE_ETCD;
  private static final String READY = "ready to serve client requests";

  private RealEtcd() {}

  /** Starts etcd, and returns once it serves clients or has exited. */
  static TestProcess start(Path directory, List<String> flags) throws IOException {
    var etcd = run(directory, BINARY, flags);
    try {
      await()
          .atMost(TestProcess.PATIENCE)
          .pollInterval(Duration.ofMillis(10))
          .until(() -> !etcd.isAlive() || serves(etcd));
      return etcd;
    } catch (RuntimeException e) {
      etcd.close();
      throw new IllegalStateException("etcd neither serves nor exits with " + flags, e);
    }
  }

  static boolean serves(TestProcess etcd) {
    return etcd.isAlive() && etcd.logText().contains(READY);
  }

  /** The program of the same release that restores snapshots. */
  static Path restorer() {
    Path etcdutl = BINARY.resolveSibling("etcdutl");
    return Files.exists(etcdutl) ? etcdutl : External.ETCDCTL;
  }

  static TestProcess run(Path directory, Path program, List<String> args) throws IOException {
    var command = Stream.concat(Stream.of(program.toString()), args.stream()).toList();
    Path log = Files.createTempFile(directory, "etcd", ".log");
    var process = new TestProcess(command, Map.of(), directory, log);
    process.start();
    return process;
  }
}
