package dev.keelson.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.keelson.server.config.ConfigException;
import dev.keelson.server.config.ServerConfig;
import java.net.InetAddress;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** What the transport is told is what the flags say. */
class TransportFlagsTest {
  @Test
  void snapshotsAreSentAtThePaceOfTheFlag() throws ConfigException {
    var config = ServerConfig.of("--snapshot-send-rate-bytes=3MiB");

    var transport = PeerTransportSettings.of(config);

    assertThat(transport.snapshotBytesPerSecond()).isEqualTo(3 << 20);
    assertThat(transport.listenUrls()).containsExactly("http://localhost:2380");
  }

  @Test
  void peersShareTheirPortsWhereTheFlagSaysSo() throws ConfigException {
    var shared = ServerConfig.of("--socket-reuse-port");

    assertThat(PeerTransportSettings.of(shared).reusePort()).isTrue();
    assertThat(PeerTransportSettings.of(ServerConfig.of()).reusePort()).isFalse();
  }

  @Test
  void withoutTheFlagTheyAreNotHeldBack() throws ConfigException {
    assertThat(PeerTransportSettings.of(ServerConfig.of()).snapshotBytesPerSecond()).isZero();
  }

  @Test
  void featureGateSetsTheSourceAddress() throws ConfigException {
    String urls =
        "--initial-advertise-peer-urls=http://127.0.0.1:2380,http://m1.test:2380,"
            + "http://192.0.2.7:2380";
    var gated = ServerConfig.of(urls, "--feature-gates=SetMemberLocalAddr=true");

    assertThat(PeerTransportSettings.of(gated).origin().source())
        .map(InetAddress::getHostAddress)
        .contains("192.0.2.7");
    assertThat(PeerTransportSettings.of(ServerConfig.of(urls)).origin().source()).isEmpty();
  }

  @Test
  void featureGateWarnsIfNoUrlHasASuitableAddress() throws ConfigException {
    String urls = "--initial-advertise-peer-urls=http://m1.test:2380";
    String gate = "--feature-gates=SetMemberLocalAddr=true";
    var logger = (Logger) LoggerFactory.getLogger(PeerTransportSettings.class);
    var lines = new ListAppender<ILoggingEvent>();
    lines.start();
    logger.addAppender(lines);
    try {
      PeerTransportSettings.logSource(ServerConfig.of(urls));
      PeerTransportSettings.logSource(ServerConfig.of(urls + ",http://192.0.2.7:2380", gate));
      PeerTransportSettings.logSource(ServerConfig.of(urls, gate));
    } finally {
      logger.detachAppender(lines);
    }

    assertThat(lines.list)
        .filteredOn(line -> line.getLevel().equals(Level.WARN))
        .map(ILoggingEvent::getFormattedMessage)
        .singleElement()
        .asString()
        .contains("SetMemberLocalAddr has no effect", "[http://m1.test:2380]");
  }
}
