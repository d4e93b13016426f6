package dev.keelson.cli.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.cli.KeelsonProcess;
import dev.keelson.client.KeelsonClient;
import dev.keelson.member.testing.TestProcess;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Responses that are printed while they arrive. */
@Tag("full")
@Timeout(600)
class LargeResponseTest {
  private static final int VALUE_BYTES = 250_000;

  @TempDir private static Path folder;
  private static ModelMember member;

  @BeforeAll
  static void start() throws Exception {
    member = new ModelMember(folder.resolve("member")).start();
  }

  @AfterAll
  static void stop() {
    member.close();
  }

  private static Map<String, String> at(String endpoint) {
    return Map.of(
        "ETCDCTL_ENDPOINTS",
        endpoint,
        "ETCDCTL_COMMAND_TIMEOUT",
        "2m",
        "ETCDCTL_DIAL_TIMEOUT",
        "2m");
  }

  /** Returns the last revision. */
  private static long fill(String prefix, int keys) {
    long revision = 0;
    try (var client =
        KeelsonClient.builder()
            .endpoints(member.endpoint())
            .callTimeout(TestProcess.PATIENCE)
            .build()) {
      for (int i = 0; i < keys; i++) {
        revision = client.kv().put(prefix + (1000 + i), "x".repeat(VALUE_BYTES));
      }
    }
    return revision;
  }

  @Test
  void responsesLargerThanTheHeapArePrinted() throws IOException {
    long deletion = fill("k", SmallHeap.BYTES / VALUE_BYTES) + 1;
    var lines =
        List.of(
            "get k --prefix",
            "get k --prefix -w json",
            "get k --prefix -w json --stream",
            "txn -w protobuf",
            "del k --prefix --prev-kv",
            "watch k --prefix --prev-kv -w json --rev=" + deletion);
    var command = new ArrayList<String>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-Xmx20m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
    command.addAll(List.of("-cp", System.getProperty("java.class.path")));
    command.add(SmallHeap.class.getName());
    command.addAll(lines);

    try (var process = KeelsonProcess.start(folder, at(member.endpoint()), command)) {
      assertThat(process.awaitExit()).as(process.logText()).isZero();
      assertThat(process.lines()).containsAll(lines.stream().map("printed: "::concat).toList());
    }
  }

  /** Runs commands in one JVM, and names those that print all the values. */
  static final class SmallHeap extends OutputStream {
    static final int BYTES = 25_000_000;

    private final boolean endless;
    private long written;

    private SmallHeap(boolean endless) {
      this.endless = endless;
    }

    public static void main(String[] lines) {
      for (String line : lines) {
        var out = new SmallHeap(line.startsWith("watch"));
        byte[] txn = "\nget k --prefix\n\n\n".getBytes(StandardCharsets.UTF_8);
        var call = Run.call(Program.ETCDCTL, List.of(line.split(" ")), System.getenv());
        int code = Ctl.run(call, new Terminal(new ByteArrayInputStream(txn), out, System.err));
        if (out.written > BYTES && (code == 0 || out.endless)) {
          System.out.println("printed: " + line);
        }
      }
    }

    @Override
    public void write(int one) {
      written++;
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      written += length;
      if (endless && written > BYTES) {
        throw new IOException("enough");
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"simple", "json", "fields", "protobuf"})
  void aStreamedRangePrintsLikeAPlainOne(String format) {
    long _ = fill("s", 7);
    String get = "get s --prefix --limit=6 -w " + format;

    assertThat(Run.of(get + " --stream", at(member.endpoint())))
        .isEqualTo(Run.of(get, at(member.endpoint())));
  }

  @Test
  void aResponseThatBreaksOffIsAnError() throws IOException {
    long _ = fill("b", 16);
    try (var proxy = new CutOnce()) {
      Run get = Run.of("get b --prefix", at(proxy.endpoint()));

      assertThat(get.exitCode()).isEqualTo(1);
      assertThat(get.said().lines().toList().getLast())
          .startsWith("Error: the response is incomplete: ");
    }
  }

  @Test
  void aWatchResumesWithinARevision() throws Exception {
    long deletion = fill("w", 16) + 1;
    assertThat(Run.of("del w --prefix", at(member.endpoint())).said()).isEqualTo("16\n");
    try (var proxy = new CutOnce()) {
      var watch =
          RunningCommand.start(
              at(proxy.endpoint()), "watch", "w", "--prefix", "--prev-kv", "--rev=" + deletion);
      watch.awaitText("x\nw1015\n");

      assertThat(watch.stop().said().lines().filter(line -> line.startsWith("w1")))
          .containsExactlyElementsOf(
              IntStream.range(0, 32).mapToObj(i -> "w" + (1000 + i / 2)).toList());
      assertThat(proxy.sockets).hasSize(4);
    }
  }

  /** Forwards connections to the member, and closes the first one after 2 MB of responses. */
  private static final class CutOnce implements AutoCloseable {
    private final ServerSocket server = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();

    CutOnce() throws IOException {
      Thread.ofPlatform().daemon().start(this::accept);
    }

    String endpoint() {
      return "127.0.0.1:" + server.getLocalPort();
    }

    private void accept() {
      int port = Integer.parseInt(member.endpoint().replaceFirst(".*:", ""));
      try {
        while (!server.isClosed()) {
          long limit = sockets.isEmpty() ? 2_000_000 : Long.MAX_VALUE;
          Socket client = server.accept();
          var target = new Socket(InetAddress.getLoopbackAddress(), port);
          sockets.addAll(List.of(client, target));
          Thread.ofPlatform().daemon().start(() -> copy(client, target, Long.MAX_VALUE));
          Thread.ofPlatform().daemon().start(() -> copy(target, client, limit));
        }
      } catch (IOException e) {
        // The test has ended.
      }
    }

    private static void copy(Socket from, Socket to, long limit) {
      byte[] buffer = new byte[1 << 16];
      try (from;
          to) {
        for (long left = limit; left > 0; ) {
          int read = from.getInputStream().read(buffer);
          if (read < 0) {
            return;
          }
          to.getOutputStream().write(buffer, 0, read);
          left -= read;
        }
      } catch (IOException e) {
        // The other direction has closed the sockets.
      }
    }

    @Override
    public void close() throws IOException {
      server.close();
      for (Socket socket : sockets) {
        socket.close();
      }
    }
  }
}
