package dev.keelson.server.api.port;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.keelson.tls.TlsContexts;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

class TlsHandshakesTest {
  private final AtomicLong now = new AtomicLong();

  @Test
  @Tag("TL10")
  void failuresAreLoggedAtMostOnceASecond(@TempDir Path directory) throws Exception {
    var settings = new TestCertificates(directory).listener(false);
    var contexts = TlsContexts.open(settings, PortSecurity.PROTOCOLS);
    var handshakes = new TlsHandshakes(PortSecurity.of(contexts, false), 10_000, now::get);
    var logger = (Logger) LoggerFactory.getLogger(TlsHandshakes.class);
    var log = new ListAppender<ILoggingEvent>();
    log.start();
    logger.addAppender(log);
    try {
      assertThat(answerToPlainClient(handshakes)).contains("use https://");
      assertThat(answerToPlainClient(handshakes)).contains("use https://");
      now.addAndGet(1_000_000_000);
      assertThat(answerToPlainClient(handshakes)).contains("use https://");
    } finally {
      logger.detachAppender(log);
    }

    assertThat(log.list)
        .extracting(ILoggingEvent::getFormattedMessage)
        .containsExactly(line(0), line(1));
  }

  private static String line(int suppressed) {
    return "TLS handshake with a client failed remote=embedded"
        + " reason=\"the remote side does not use TLS\" suppressed="
        + suppressed;
  }

  private static String answerToPlainClient(TlsHandshakes handshakes) {
    var channel = new EmbeddedChannel(handshakes.before(new ChannelInboundHandlerAdapter()));
    channel.writeInbound(Unpooled.copiedBuffer("GET /health HTTP/1.1\r\n\r\n", US_ASCII));
    ByteBuf answer = channel.readOutbound();
    try {
      return answer.toString(US_ASCII);
    } finally {
      answer.release();
      channel.finishAndReleaseAll();
    }
  }
}
