package dev.keelson.server.api.port;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.etcdserverpb.RangeResponse;
import dev.keelson.testing.Seeds;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2FrameTypes;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Interleaves the frames of valid, invalid and cancelled requests on one connection. */
@Timeout(180)
@Tag("full")
@Tag("safety")
class MixedRequestsTest {
  private static final int REQUESTS = 300;
  private static final int CONCURRENT = 8;
  private static final int KEYS = 8;

  private interface Step {
    void run() throws IOException;
  }

  private final List<Step> checks = new ArrayList<>();
  private final Random random = new Random();
  private final TestPort port = TestPort.start();
  private final FrameClient client;

  MixedRequestsTest() throws IOException {
    client = new FrameClient(port.address());
  }

  static LongStream seeds() {
    return Seeds.of(MixedRequestsTest.class, 3);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  @Tag("P-isolation")
  void everyValidCallGetsItsResponseAndNoStreamIsResetTwice(long seed) throws IOException {
    random.setSeed(seed);
    try (port;
        client) {
      var calls = KVGrpc.newBlockingStub(port.channel());
      for (int key = 0; key < KEYS; key++) {
        calls.put(PutRequest.newBuilder().setKey(key(key)).setValue(value(key)).build());
      }

      interleave();

      for (var check : checks) {
        check.run();
      }
      client.sync();
      assertThat(client.streams.values()).allMatch(stream -> stream.resets.size() <= 1);
      assertThat(client.goAways).isEmpty();
      assertThat(port.failures).isEmpty();
      var refusedKey = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build();
      assertThat(calls.range(refusedKey).getCount()).as("a refused put was applied").isZero();
    }
  }

  private void interleave() throws IOException {
    var open = new ArrayList<Queue<Step>>();
    for (int started = 0; started < REQUESTS || !open.isEmpty(); ) {
      if (started < REQUESTS && open.size() < CONCURRENT) {
        started++;
        open.add(
            switch (random.nextInt(5)) {
              case 0, 1 -> valid();
              case 2 -> cancelled();
              default -> invalid();
            });
      }
      int chosen = random.nextInt(open.size());
      open.get(chosen).remove().run();
      if (open.get(chosen).isEmpty()) {
        open.remove(chosen);
      }
      if (random.nextInt(20) == 0) {
        client.sync();
      }
    }
  }

  private Queue<Step> valid() throws IOException {
    int key = random.nextInt(KEYS);
    var headers =
        FrameClient.call("/etcdserverpb.KV/Range")
            .add("x-" + random.nextInt(50), " value " + random.nextInt(5))
            .add("x-bin", List.of("", "AA", "AA==", "AAAA,AA").get(random.nextInt(4)));
    int stream = client.open(random.nextBoolean() ? headers : headers.authority(""));
    byte[] message = FrameClient.framed(RangeRequest.newBuilder().setKey(key(key)).build());
    int cut = random.nextInt(message.length);
    checks.add(
        () -> {
          var response = client.awaitEnd(stream);
          assertThat(response.outcome()).isEqualTo("200 0");
          assertThat(RangeResponse.parseFrom(response.message()).getKvs(0).getValue())
              .isEqualTo(value(key));
          assertThat(response.resets).isEmpty();
        });
    var steps = new ArrayDeque<Step>();
    steps.add(() -> client.data(stream, Arrays.copyOf(message, cut), false));
    steps.add(() -> client.data(stream, Arrays.copyOfRange(message, cut, message.length), true));
    return steps;
  }

  /** Its late frames add up to more than the connection's window. */
  private Queue<Step> invalid() throws IOException {
    var bad = BadRequest.ALL.get(random.nextInt(BadRequest.ALL.size()));
    int stream = client.open(bad.headers());
    int ending = random.nextInt(4);
    if (ending < 3) { // a cancellation may overtake the refusal
      checks.add(
          () ->
              assertThat(client.awaitEnd(stream).outcome())
                  .as(bad.name())
                  .startsWith(bad.outcome()));
    }
    var steps = new ArrayDeque<Step>();
    steps.add(() -> client.data(stream, bad.firstData().toByteArray(), false));
    for (int late = random.nextInt(6); late > 0; late--) {
      steps.add(() -> client.data(stream, new byte[FrameClient.MAX_FRAME_BYTES], false));
    }
    steps.add(
        switch (ending) {
          case 0 -> () -> client.data(stream, new byte[0], true);
          case 1 -> () -> client.headers(stream, new DefaultHttp2Headers().add("x", "y"), true);
          case 2 ->
              () -> client.frame(Http2FrameTypes.WINDOW_UPDATE, 0, stream, FrameClient.int32(1));
          default -> () -> cancel(stream);
        });
    return steps;
  }

  private Queue<Step> cancelled() throws IOException {
    int stream = client.open(FrameClient.call("/etcdserverpb.KV/Range"));
    var steps = new ArrayDeque<Step>();
    steps.add(() -> cancel(stream));
    for (int late = random.nextInt(3); late > 0; late--) {
      steps.add(() -> client.data(stream, new byte[100], false));
    }
    return steps;
  }

  private void cancel(int stream) throws IOException {
    client.frame(
        Http2FrameTypes.RST_STREAM, 0, stream, FrameClient.int32(Http2Error.CANCEL.code()));
  }

  private static ByteString key(int key) {
    return ByteString.copyFromUtf8("key-" + key);
  }

  private static ByteString value(int key) {
    return ByteString.copyFromUtf8(Integer.toString(key).repeat(1 + key * key * 500));
  }
}
