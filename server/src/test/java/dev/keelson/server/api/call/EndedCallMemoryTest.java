package dev.keelson.server.api.call;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.PutResponse;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.etcdserverpb.RangeResponse;
import dev.keelson.api.etcdserverpb.WatchRequest;
import dev.keelson.api.etcdserverpb.WatchResponse;
import dev.keelson.server.api.fair.Flow;
import dev.keelson.server.api.port.IdleReader;
import io.grpc.Status;
import io.netty.channel.DefaultEventLoop;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How a call is charged after its handler has responded. */
@Timeout(180)
@Tag("MEM-bound")
class EndedCallMemoryTest {
  private static final int CALLS = 100;
  private static final long CALL_BYTES = 1 << 10;
  private static final long HOUR_MILLIS = 3_600_000;

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aUnaryCallStaysChargedWhileATaskRefersToIt(boolean detached) {
    UnaryHandler<PutRequest, PutResponse> handler =
        (_, call, answer) -> {
          (detached ? call.detached() : call).resumeAfter(HOUR_MILLIS, () -> {});
          answer.success(PutResponse.getDefaultInstance());
        };
    try (var port =
        new StreamPort(
            CallBudget.DEFAULT,
            ApiMethod.unary(KVGrpc.getPutMethod(), handler).needs(Right.KEYS))) {
      for (int i = 0; i < CALLS; i++) {
        KVGrpc.newBlockingStub(port.channel).put(PutRequest.getDefaultInstance());
      }

      assertThat(port.admission.usedBytes()).isGreaterThan(CALLS * CALL_BYTES);
    }
  }

  @Test
  void unreadResponsesDoNotKeepOtherRequestsOut() {
    var handled = new AtomicInteger();
    UnaryHandler<RangeRequest, RangeResponse> handler =
        (_, _, answer) -> {
          var response = RangeResponse.newBuilder();
          response.addKvsBuilder().setValue(ByteString.copyFrom(new byte[200_000]));
          answer.success(response.build());
          handled.incrementAndGet();
        };
    var tenCalls = new CallBudget(64 << 20, 10, 16 << 20, 16 << 20, 100, 120_000);
    try (var port =
        new StreamPort(
            tenCalls, ApiMethod.unary(KVGrpc.getRangeMethod(), handler).needs(Right.KEYS))) {
      new IdleReader(port.channel, 7).send(RangeRequest.getDefaultInstance());
      await().until(() -> handled.get() == 7);

      assertThat(port.admission.isHalfFull()).isFalse();
    }
  }

  @Test
  void aStreamStaysChargedAfterAReadHasFailedAtItsEnd() {
    var failures = new AtomicInteger();
    StreamHandler<WatchRequest, WatchResponse> handler =
        sink -> {
          sink.hold(CALLS * CALL_BYTES);
          sink.chargeReadsTo(
              _ -> {
                throw new IllegalStateException("planted");
              });
          sink.read(_ -> 0, _ -> {}, _ -> sink.executeAfter(0, failures::incrementAndGet));
          return new StreamCalls().receiver(sink, StreamCalls.Manner.KEEP);
        };
    try (var port = StreamPort.serving(handler)) {
      port.open().take(1);
      await().until(() -> failures.get() == 1);

      assertThat(port.admission.usedBytes()).isGreaterThan(CALLS * CALL_BYTES);
    }
  }

  @Test
  void aResponseStaysChargedWhileItWaitsForTheThreadOfItsEndedStream() {
    long responseBytes = 1 << 20;
    var admission = new AtomicReference<Admission>();
    var chargedAtTheEnd = new CompletableFuture<Long>();
    StreamHandler<WatchRequest, WatchResponse> handler =
        sink -> {
          sink.executeAfter(
              0,
              () -> {
                var read = new CompletableFuture<Boolean>();
                sink.read(
                    _ -> {
                      sink.holdResponses(responseBytes);
                      return read.complete(true);
                    },
                    _ -> {},
                    sink::fail);
                read.join();
                sink.complete();
              });
          return new StreamReceiver<>() {
            @Override
            public void message(WatchRequest request) {}

            @Override
            public void halfClosed() {}

            @Override
            public void writable() {}

            @Override
            public void ended() {
              chargedAtTheEnd.complete(admission.get().usedBytes());
            }
          };
        };
    try (var port = StreamPort.serving(handler)) {
      admission.set(port.admission);
      port.open().take(1);

      assertThat(chargedAtTheEnd.join()).isGreaterThan(responseBytes);
      await().until(() -> port.admission.usedBytes() < responseBytes);
    }
  }

  @Test
  void aPartOfACancelledResponseStaysChargedWhileItWaitsForItsThread() {
    int partBytes = 1 << 20;
    var loop = new DefaultEventLoop();
    var busy = new CompletableFuture<Void>();
    AnswerSource.Opener opener =
        resources -> {
          resources.memory().take(partBytes);
          return Optional.of(() -> new AnswerPart(new byte[partBytes], 0, partBytes));
        };
    try (var port = StreamPort.serving(new StreamCalls().handler(StreamCalls.Manner.KEEP))) {
      loop.execute(busy::join);
      await().until(() -> loop.pendingTasks() == 0);
      var lane = new CallLane(loop, port.environment.readPool()::openView);
      var account = port.admission.open("client", () -> {});
      var answer =
          new StreamedAnswer(opener, new NoCall(), port.environment, lane, account, Flow.NONE);
      answer.start();
      await().until(() -> loop.pendingTasks() == 1);

      answer.close();

      assertThat(account.heldBytes()).isGreaterThanOrEqualTo(partBytes);
      busy.complete(null);
      await().until(() -> account.heldBytes() == 0);
    } finally {
      busy.complete(null);
      loop.shutdownGracefully(0, 0, TimeUnit.SECONDS).syncUninterruptibly();
    }
  }

  private static final class NoCall implements StreamedAnswer.Target {
    @Override
    public boolean isReady() {
      return false;
    }

    @Override
    public void send(AnswerPart part) {}

    @Override
    public void retainRequest() {}

    @Override
    public void releaseRequest() {}

    @Override
    public void scanned(long bytes) {}

    @Override
    public void close(Status status) {}

    @Override
    public void failUnexpectedly(RuntimeException cause) {
      throw cause;
    }
  }

  @Test
  void aStreamStaysChargedWhileATaskRefersToIt() throws Exception {
    StreamHandler<WatchRequest, WatchResponse> handler =
        sink -> {
          sink.executeAfter(HOUR_MILLIS, () -> {});
          return new StreamCalls().receiver(sink, StreamCalls.Manner.ECHO);
        };
    try (var port = StreamPort.serving(handler)) {
      for (int i = 0; i < CALLS; i++) {
        assertThat(port.open().take(1).halfClose().awaitEnd().isOk()).isTrue();
      }

      assertThat(port.admission.usedBytes()).isGreaterThan(CALLS * CALL_BYTES);
    }
  }
}
