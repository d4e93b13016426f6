package dev.keelson.server.api.port;

import static io.netty.handler.codec.http2.Http2FrameTypes.PING;
import static io.netty.handler.codec.http2.Http2FrameTypes.WINDOW_UPDATE;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.server.config.ServerConfig.Connections;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Headers;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The stream and connection errors of RFC 9113, and the limits of a connection. */
@Timeout(180)
class Http2RulesTest {
  private static final Http2Headers RANGE = FrameClient.call("/etcdserverpb.KV/Range");
  private static final byte[] REQUEST =
      FrameClient.framed(RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build());

  private final TestPort port =
      TestPort.start(
          TestPort.listener(false, ListenAddress.Serves.EVERYTHING),
          new Connections(false, TimeUnit.HOURS.toNanos(1), 0, 0));
  private FrameClient client;

  @BeforeEach
  void connect() throws IOException {
    client = new FrameClient(port.address());
  }

  @AfterEach
  void close() throws IOException {
    client.close();
    port.close();
  }

  private static String finish(FrameClient client, int stream) throws IOException {
    client.data(stream, REQUEST, true);
    return client.awaitEnd(stream).outcome();
  }

  @Test
  @Tag("P-isolation")
  void aBadRequestGetsOneResetAndAnOpenCallContinues() throws IOException {
    for (var bad : BadRequest.ALL) {
      int other = client.open(RANGE);
      int stream = client.open(bad.headers());
      client.data(stream, bad.firstData().toByteArray(), false);
      assertThat(client.awaitEnd(stream).outcome()).as(bad.name()).startsWith(bad.outcome());
      for (int late = 0; late < 3; late++) {
        client.data(stream, new byte[FrameClient.MAX_FRAME_BYTES], false);
      }

      assertThat(finish(client, other)).as(bad.name()).isEqualTo("200 0");
      assertThat(client.received(stream).resets).as(bad.name()).hasSize(1);
    }
  }

  @Test
  void droppedFramesAreNotChargedToTheMemoryBudget() throws IOException {
    int stream = client.open(FrameClient.call("/unknown.Service/Method"));
    client.awaitEnd(stream);

    for (int late = 0; late < 300; late++) {
      client.data(stream, new byte[FrameClient.MAX_FRAME_BYTES], false);
    }
    client.sync();

    assertThat(port.measures.budget().orElseThrow().usedBytes()).isLessThan(1 << 20);
  }

  @Test
  void dataAfterTheEndOfAStreamIsOneStreamError() throws IOException {
    int stream = client.open(RANGE);
    finish(client, stream);

    client.data(stream, REQUEST, false);
    client.data(stream, REQUEST, false);

    assertThat(finish(client, client.open(RANGE))).isEqualTo("200 0");
    assertThat(client.received(stream).resets).containsExactly(Http2Error.STREAM_CLOSED);
  }

  @Test
  void headersAfterTheEndOfARequestAreAStreamError() throws IOException {
    port.replica.hold();
    int stream = client.open(RANGE);
    client.data(stream, REQUEST, true);

    client.headers(stream, RANGE, false);

    assertThat(client.awaitEnd(stream).outcome()).isEqualTo("STREAM_CLOSED");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aRequestWithAUsedOrLowerStreamIdIsAConnectionError(boolean used) throws IOException {
    int skipped = client.newStream();
    int stream = client.open(RANGE);
    finish(client, stream);

    client.headers(used ? stream : skipped, RANGE, true);

    assertThat(client.awaitGoAway()).startsWith("PROTOCOL_ERROR");
  }

  @Test
  void anErrorOnAnIdleStreamIsAConnectionError() throws IOException {
    client.frame(WINDOW_UPDATE, 0, client.newStream(), FrameClient.int32(0));

    assertThat(client.awaitGoAway()).startsWith("PROTOCOL_ERROR");
  }

  @Test
  @Tag("P-isolation")
  void aStreamAboveTheConcurrencyLimitIsRefusedAndTheOthersContinue() throws Exception {
    try (var narrow = TestPort.startWithMaxStreams(2);
        var caller = new FrameClient(narrow.address())) {
      var admitted = List.of(caller.open(RANGE), caller.open(RANGE));

      assertThat(finish(caller, caller.open(RANGE))).isEqualTo("REFUSED_STREAM");

      for (int stream : admitted) {
        assertThat(finish(caller, stream)).isEqualTo("200 0");
      }
      assertThat(finish(caller, caller.open(RANGE))).isEqualTo("200 0");
    }
  }

  @Test
  @Tag("P-floods")
  void everyResponseResetsTheCountOfEarlyPings() throws IOException {
    for (int round = 0; round < 10; round++) {
      assertThat(finish(client, client.open(RANGE))).isEqualTo("200 0");
      for (int pings = 0; pings < 3; pings++) {
        client.frame(PING, 0, 0, new byte[8]);
      }
    }
    client.sync();
    assertThat(client.goAways).isEmpty();

    client.frame(PING, 0, 0, new byte[8]);

    assertThat(client.awaitGoAway()).isEqualTo("ENHANCE_YOUR_CALM too_many_pings");
  }
}
