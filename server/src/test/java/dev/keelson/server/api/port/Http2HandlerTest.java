package dev.keelson.server.api.port;

import static dev.keelson.server.api.port.PingAcks.BANDWIDTH_PING;
import static io.netty.handler.codec.http2.Http2FrameTypes.DATA;
import static io.netty.handler.codec.http2.Http2FrameTypes.HEADERS;
import static io.netty.handler.codec.http2.Http2FrameTypes.PING;
import static io.netty.handler.codec.http2.Http2FrameTypes.RST_STREAM;
import static io.netty.handler.codec.http2.Http2FrameTypes.SETTINGS;
import static io.netty.handler.codec.http2.Http2FrameTypes.WINDOW_UPDATE;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.primitives.Ints;
import com.google.common.primitives.Longs;
import dev.keelson.machine.testing.ManualClock;
import dev.keelson.server.api.call.CallBudget;
import dev.keelson.server.api.call.ConnectionMeter;
import dev.keelson.server.api.call.MemoryBudget;
import dev.keelson.testing.Seeds;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Error;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The rules of a connection that depend on time, with a clock that stands still. */
class Http2HandlerTest {
  private static final int END_STREAM = 1;
  private static final int END_HEADERS = 4;

  /** GET http / from HPACK's static table. */
  private static final byte[] GET = {(byte) 0x82, (byte) 0x86, (byte) 0x84};

  private final EmbeddedChannel channel = new EmbeddedChannel();
  private final ManualClock clock = new ManualClock();
  private final Http2Handler handler = Http2Handler.create(Integer.MAX_VALUE, 0, clock);

  @BeforeEach
  void connect() {
    channel.freezeTime();
    ConnectionMeter.install(channel, new MemoryBudget(CallBudget.DEFAULT), false);
    channel.pipeline().addLast(handler);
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

  /** Returns the number of acknowledgements that the member has sent since the last call. */
  private int pingAcks() {
    return output().split("\0\0\b\6\1\0\0\0\0", -1).length - 1;
  }

  private void ping(long data) {
    send(PING, 0, 0, Longs.toByteArray(data));
  }

  private void pass(long nanos) {
    clock.advance(nanos);
    channel.advanceTimeBy(nanos, TimeUnit.NANOSECONDS);
    channel.runScheduledPendingTasks();
  }

  @Test
  void frequentBandwidthPingsWaitButOtherPingsDoNot() {
    ping(BANDWIDTH_PING);
    assertThat(pingAcks()).isOne();

    ping(BANDWIDTH_PING);
    pass(PingAcks.INTERVAL_NANOS - 1);
    assertThat(pingAcks()).isZero();
    ping(0);
    assertThat(pingAcks()).isOne();

    pass(1);
    assertThat(pingAcks()).isOne();
  }

  @Test
  void bandwidthPingDoesNotWaitDuringALargeTransfer() {
    ping(BANDWIDTH_PING);
    ping(BANDWIDTH_PING);
    send(WINDOW_UPDATE, 0, 0, Ints.toByteArray(16_384));
    assertThat(pingAcks()).isOne();

    send(WINDOW_UPDATE, 0, 0, Ints.toByteArray(16_384));
    assertThat(pingAcks()).isOne();
    send(WINDOW_UPDATE, 0, 0, Ints.toByteArray(32_768));
    ping(BANDWIDTH_PING);
    assertThat(pingAcks()).isOne();
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  @Tag("safety")
  void everyPingIsAcknowledgedOnceAndInTime(long seed) {
    var random = new Random(seed);
    int unacknowledged = 0;
    for (int step = 0; step < 1_000; step++) {
      int choice = random.nextInt(10);
      if (choice < 4) {
        ping(choice == 0 ? random.nextLong() : BANDWIDTH_PING);
        unacknowledged++;
      } else if (choice < 7) {
        send(WINDOW_UPDATE, 0, 0, Ints.toByteArray(random.nextInt(1, 20_000)));
      } else {
        pass(choice == 9 ? PingAcks.INTERVAL_NANOS : random.nextLong(PingAcks.INTERVAL_NANOS / 4));
      }
      unacknowledged -= pingAcks();
      assertThat(unacknowledged).isBetween(0, choice == 9 ? 0 : 1);
    }
  }

  static LongStream seeds() {
    return Seeds.of(Http2HandlerTest.class, 5);
  }

  private void respond(int stream, boolean last) {
    var context = channel.pipeline().context(handler);
    var headers = new DefaultHttp2Headers().status("200");
    var _ = handler.encoder().writeHeaders(context, stream, headers, 0, last, context.newPromise());
    channel.flush();
    channel.releaseOutbound();
  }

  private void cancel(int stream) {
    send(RST_STREAM, 0, stream, new byte[] {0, 0, 0, (byte) Http2Error.CANCEL.code()});
  }

  /** As KeepAliveOnce of etcd's Go client. */
  @Test
  @Tag("P-floods")
  void cancellingStreamsAfterTheirResponseIsNoFlood() {
    for (int stream = 1; stream < 3 * FloodLimits.MAX_RESETS; stream += 2) {
      send(HEADERS, END_HEADERS, stream, GET);
      respond(stream, false);
      cancel(stream);
    }
    assertThat(channel.isOpen()).isTrue();
  }

  /** As a busy client whose calls time out while there is no leader. */
  @Test
  @Tag("P-floods")
  void cancellingStreamsAfterWaitingIsNoFlood() {
    int stream = 1;
    for (int round = 0; round < 30; round++) {
      int first = stream;
      for (; stream < first + 1_000; stream += 2) {
        send(HEADERS, END_HEADERS, stream, GET);
      }
      clock.advance(Duration.ofMillis(100).toNanos());
      for (int open = first; open < stream; open += 2) {
        cancel(open);
      }
    }
    assertThat(channel.isOpen()).isTrue();
  }

  /** Hedged requests cancel one call in two. */
  @ParameterizedTest
  @CsvSource({"2, true", "3, false"})
  @Tag("P-floods")
  void earlyResetsAreAFloodOnlyIfTheyEndMostStreams(int oneServedIn, boolean staysOpen) {
    for (int call = 0; call < 2.1 * FloodLimits.MAX_RESETS && channel.isOpen(); call++) {
      send(HEADERS, END_HEADERS | END_STREAM, 2 * call + 1, GET);
      if (call % oneServedIn == 0) {
        respond(2 * call + 1, true);
      } else {
        cancel(2 * call + 1);
      }
    }
    assertThat(channel.isOpen()).isEqualTo(staysOpen);
  }

  /** The member ends every stream that requires a leader when it loses the leader. */
  @Test
  @Tag("P-floods")
  void endingAllOpenStreamsAtOnceIsNoFlood() {
    int end = 2 * 10_100;
    for (int stream = 1; stream < end; stream += 2) {
      send(HEADERS, END_HEADERS, stream, GET);
    }
    var context = channel.pipeline().context(handler);
    for (int stream = 1; stream < end; stream += 2) {
      var _ =
          handler.resetStream(context, stream, Http2Error.NO_ERROR.code(), context.newPromise());
    }
    send(HEADERS, END_HEADERS, end + 1, GET);

    assertThat(output()).doesNotContain("too_many");
    assertThat(channel.isOpen()).isTrue();
  }
}
