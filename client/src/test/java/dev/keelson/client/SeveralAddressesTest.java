package dev.keelson.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.client.FaultyMember.Mode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** One endpoint whose name has the addresses of all members, in a JVM with its own hosts file. */
@Tag("full")
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs several loopback addresses")
class SeveralAddressesTest {
  @Test
  void bothTransportsFindTheOnlyHealthyAddress(@TempDir Path directory) throws Exception {
    Path hosts = directory.resolve("hosts");
    Files.writeString(hosts, "127.0.0.2 store.test\n127.0.0.3 store.test\n127.0.0.4 store.test\n");
    Path log = directory.resolve("log");
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-Djdk.net.hosts.file=" + hosts,
                "-cp",
                System.getProperty("java.class.path"),
                Scenario.class.getName())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    try {
      assertThat(process.waitFor(120, TimeUnit.SECONDS)).as("the writes have finished").isTrue();
      assertThat(Files.readString(log, UTF_8))
          .contains("sockets=false [] [first] [second]", "sockets=true [] [first] [second]");
    } finally {
      process.destroyForcibly();
    }
  }

  /** Prints the writes that each member has executed. */
  static final class Scenario {
    private Scenario() {}

    public static void main(String[] arguments) throws IOException {
      run(false);
      run(true);
    }

    private static void run(boolean sockets) throws IOException {
      try (var cluster = new FaultyCluster()) {
        int port = 0;
        for (int i = 0; i < 3; i++) {
          port = cluster.listen("127.0.0." + (i + 2), port, List.of(cluster.member(i)));
        }
        var builder = FaultyCluster.patientClient(sockets).endpoints("store.test:" + port);
        cluster.member(0).become(Mode.PAUSED);
        cluster.member(2).become(Mode.PAUSED);
        try (var client = builder.build()) {
          client.kv().put("first", "1");
          cluster.member(1).become(Mode.LEADERLESS);
          cluster.member(2).become(Mode.HEALTHY);
          client.kv().get("first");
          client.kv().put("second", "1");
        }
        System.out.printf(
            "sockets=%s %s %s %s%n",
            sockets,
            cluster.member(0).written(),
            cluster.member(1).written(),
            cluster.member(2).written());
      }
    }
  }
}
