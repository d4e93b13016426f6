package dev.keelson.server.api.port;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.keelson.server.config.ServerConfig.Connections;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A connection whose watches are dropped is closed, so that the client notices. */
@Timeout(120)
class ClientKeepAliveTest {
  private static final long MILLI = 1_000_000;
  private static final long HOUR = 3_600_000 * MILLI;
  private static final String WATCH = "/etcdserverpb.Watch/Watch";
  private static final int SETTINGS = 4;
  private static final int PING = 6;
  private static final ListenAddress ANY =
      TestPort.listener(false, ListenAddress.Serves.EVERYTHING);

  @Test
  void aKeepaliveTimeoutClosesTheSocketOfAnOpenWatch() throws IOException {
    try (var port = TestPort.start(ANY, new Connections(false, HOUR, 500 * MILLI, 500 * MILLI));
        var client = new RawHttp2(port.address())) {
      client.begin(WATCH);

      assertThatCode(client::awaitEnd).doesNotThrowAnyException();
    }
  }

  @Test
  void aMemberThatFailsClosesTheSocketOfAnOpenWatch() throws IOException {
    try (var port = TestPort.start();
        var client = new RawHttp2(port.address())) {
      client.begin(WATCH);
      assertThat(client.ping()).isTrue();

      port.port.breakOff();

      assertThatCode(client::awaitEnd).doesNotThrowAnyException();
    }
  }

  /** At an interval of ten seconds, these pings would outlast the test's timeout. */
  @Test
  void aClientThatRespondsIsPingedAtTheConfiguredShortInterval() throws IOException {
    try (var port = TestPort.start(ANY, new Connections(false, HOUR, 10 * MILLI, HOUR));
        var socket = new Socket(port.address().getAddress(), port.address().getPort())) {
      socket.setSoTimeout(60_000);
      var out = socket.getOutputStream();
      var in = new DataInputStream(socket.getInputStream());
      out.write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(US_ASCII));
      out.write(new byte[] {0, 0, 0, SETTINGS, 0, 0, 0, 0, 0});
      for (int pings = 0; pings < 15; ) {
        int lengthAndType = in.readInt();
        in.skipNBytes(5);
        byte[] payload = in.readNBytes(lengthAndType >>> 8);
        if ((lengthAndType & 0xff) == PING) {
          out.write(new byte[] {0, 0, 8, PING, 1, 0, 0, 0, 0});
          out.write(payload);
          pings++;
        }
      }
      assertThat(port.failures).isEmpty();
    }
  }
}
