package dev.keelson.server.api.port;

import static io.netty.handler.codec.http2.Http2FrameTypes.DATA;
import static io.netty.handler.codec.http2.Http2FrameTypes.HEADERS;
import static io.netty.handler.codec.http2.Http2FrameTypes.RST_STREAM;
import static io.netty.handler.codec.http2.Http2FrameTypes.SETTINGS;
import static io.netty.handler.codec.http2.Http2FrameTypes.WINDOW_UPDATE;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.machine.testing.ManualClock;
import dev.keelson.server.api.call.Admission;
import dev.keelson.server.api.call.CallBudget;
import dev.keelson.server.api.call.ConnectionMeter;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http2.Http2CodecUtil;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The rules of a connection that depend on time, with a clock that stands still. */
class Http2HandlerTest {
  private static final int END_HEADERS = 4;

  /** GET http / from HPACK's static table. */
  private static final byte[] GET = {(byte) 0x82, (byte) 0x86, (byte) 0x84};

  private final EmbeddedChannel channel = new EmbeddedChannel();

  @BeforeEach
  void connect() {
    channel.freezeTime();
    ConnectionMeter.install(channel, new Admission(CallBudget.DEFAULT), false);
    channel.pipeline().addLast(Http2Handler.create(Integer.MAX_VALUE, 0, new ManualClock()));
    channel.writeInbound(Http2CodecUtil.connectionPrefaceBuf());
    send(SETTINGS, 0, 0, new byte[0]);
  }

  @AfterEach
  void close() {
    channel.finishAndReleaseAll();
  }

  private void send(int type, int flags, int stream, byte[] payload) {
    var frame = Unpooled.buffer().writeMedium(payload.length).writeByte(type).writeByte(flags);
    channel.writeInbound(frame.writeInt(stream).writeBytes(payload));
  }

  private String output() {
    var text = new StringBuilder();
    for (ByteBuf part = channel.readOutbound(); part != null; part = channel.readOutbound()) {
      text.append(part.toString(ISO_8859_1));
      part.release();
    }
    return text.toString();
  }

  /** The client resets each stream, or makes the server do so with an invalid increment of 0. */
  @ParameterizedTest
  @ValueSource(ints = {RST_STREAM, WINDOW_UPDATE})
  @Tag("P-floods")
  void aFloodOfResetsClosesTheConnection(int type) {
    int resets = 0;
    for (; resets < 2 * FloodLimits.MAX_RESETS && channel.isOpen(); resets++) {
      send(HEADERS, END_HEADERS, 2 * resets + 1, GET);
      if (channel.isOpen()) {
        send(type, 0, 2 * resets + 1, new byte[4]);
      }
    }

    assertThat(resets).isBetween(10_001, 10_002);
    assertThat(output()).endsWith("too_many_rststreams");
  }

  @Test
  @Tag("P-floods")
  void aClientThatNeverReadsItsAcknowledgementsIsDisconnected() {
    var blocked =
        new ChannelOutboundHandlerAdapter() {
          @Override
          public void flush(ChannelHandlerContext context) {}
        };
    channel.pipeline().addFirst(blocked);

    for (int frames = 0; frames < 10_002; frames++) {
      send(SETTINGS, 0, 0, new byte[0]);
    }
    channel.pipeline().remove(blocked);
    channel.flush();

    assertThat(output()).endsWith("too_many_unread_control_frames");
    assertThat(channel.isOpen()).isFalse();
  }

  @Test
  void aRequestAfterTheFinalGoAwayIsIgnoredWhileOpenRequestsFinish() {
    send(HEADERS, END_HEADERS, 1, GET);
    var _ = channel.pipeline().close();
    var _ = channel.pipeline().close();
    assertThat(output()).isNotEmpty();

    send(HEADERS, END_HEADERS, 3, GET);
    send(DATA, 0, 3, new byte[10]);

    assertThat(output()).isEmpty();
    assertThat(channel.isOpen()).isTrue();
    send(RST_STREAM, 0, 1, new byte[4]);
    assertThat(channel.isOpen()).isFalse();
  }
}
