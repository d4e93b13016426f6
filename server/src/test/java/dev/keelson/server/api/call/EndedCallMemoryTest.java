package dev.keelson.server.api.call;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.PutResponse;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.etcdserverpb.RangeResponse;
import dev.keelson.api.etcdserverpb.TxnResponse;
import dev.keelson.api.etcdserverpb.WatchGrpc;
import dev.keelson.api.etcdserverpb.WatchRequest;
import dev.keelson.api.etcdserverpb.WatchResponse;
import dev.keelson.server.api.call.CallContext.Extent;
import dev.keelson.server.api.port.IdleReader;
import dev.keelson.server.api.service.MemoryStore;
import dev.keelson.server.replication.replica.Completion;
import dev.keelson.server.replication.replica.Outcome;
import dev.keelson.server.state.apply.ApplyResult;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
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
  private static final int LARGE_BYTES = 1 << 20;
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

      assertThat(port.memoryBudget.usedBytes()).isGreaterThan(CALLS * CALL_BYTES);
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

      assertThat(port.memoryBudget.isHalfFull()).isFalse();
    }
  }

  @Test
  void aStreamStaysChargedAfterAReadHasFailedAtItsEnd() {
    var call =
        stream(
            sink -> {
              failAfterReading(sink);
              sink.read(Extent.RANGE, _ -> 0, _ -> {}, _ -> {});
            });
    call.run();

    assertThat(call.failures).hasSize(1);
    assertThat(call.account.heldBytes()).isGreaterThanOrEqualTo(CALL_BYTES);
  }

  @Test
  void aUnaryCallStaysChargedAfterAReadHasFailedAtItsEnd() {
    var call =
        unary(
            scope -> {
              failAfterReading(scope);
              scope.read(Extent.RANGE, _ -> {});
            });
    call.run();

    assertThat(call.failures).hasSize(1);
    assertThat(call.account.heldBytes()).isGreaterThanOrEqualTo(CALL_BYTES);
  }

  @Test
  void aResponseStaysChargedWhileItWaitsForTheThreadOfItsEndedStream() {
    var call =
        stream(
            sink ->
                sink.readResponse(
                    new ResponseRead<>(0, (_, _) -> 0, _ -> LARGE_BYTES), _ -> {}, sink::fail));
    call.tasks.remove().run();

    assertChargedUntilItsTasksHaveRun(call);
  }

  @Test
  void aPartOfACancelledResponseStaysChargedWhileItWaitsForItsThread() {
    var call =
        unary(
            scope ->
                scope.stream(
                    resources -> {
                      resources.memory().take(LARGE_BYTES);
                      return Optional.of(
                          () -> new AnswerPart(new byte[LARGE_BYTES], 0, LARGE_BYTES));
                    }));
    call.tasks.remove().run();
    call.tasks.remove().run();

    assertChargedUntilItsTasksHaveRun(call);
  }

  @Test
  void theResultOfACancelledWriteEvictsNobody() {
    var pending = new CompletableFuture<Completion<ApplyResult>>();
    var call = unary(scope -> pending.complete(scope.onOutcome(_ -> {})));
    call.takeResponseMemory();
    call.cancel();
    var response = TxnResponse.newBuilder();
    response
        .addResponsesBuilder()
        .getResponsePutBuilder()
        .getPrevKvBuilder()
        .setValue(ByteString.copyFrom(new byte[4 * LARGE_BYTES]));

    pending.join().complete(new Outcome.Success<>(new ApplyResult.TxnDone(1, response.build())));

    assertThat(call.budget.evictions()).isZero();
  }

  @Test
  void aListOfLeasesStaysChargedWhileItWaitsForARead() {
    var pending = new CompletableFuture<Completion<List<Long>>>();
    var call =
        unary(scope -> pending.complete(scope.onOutcome(_ -> scope.read(Extent.RANGE, _ -> {}))));

    pending.join().complete(new Outcome.Success<>(Collections.nCopies(100_000, 1L)));
    call.tasks.remove().run();

    assertChargedUntilItsTasksHaveRun(call);
  }

  private static void assertChargedUntilItsTasksHaveRun(ManualCall<?, ?> call) {
    call.cancel();
    assertThat(call.account.heldBytes()).isGreaterThan(LARGE_BYTES);
    call.run();
    assertThat(call.budget.isUnused()).isTrue();
  }

  private static void failAfterReading(CallScope scope) {
    scope.reportReadsTo(
        _ -> {
          throw new IllegalStateException("planted");
        });
  }

  private static ManualCall<?, ?> unary(Consumer<CallContext> handler) {
    var call = new ManualCall<>(KVGrpc.getRangeMethod(), new MemoryStore()::openView);
    call.unary(RangeRequest.getDefaultInstance(), (_, scope, _) -> handler.accept(scope));
    return call;
  }

  private static ManualCall<?, ?> stream(Consumer<StreamSink<?>> opened) {
    var call = new ManualCall<>(WatchGrpc.getWatchMethod(), new MemoryStore()::openView);
    call.stream(
        WatchRequest.getDefaultInstance(),
        sink -> {
          opened.accept(sink);
          return new StreamCalls().receiver(sink, StreamCalls.Manner.KEEP);
        });
    return call;
  }

  @Test
  void aStreamStaysChargedWhileATaskRefersToIt() throws Exception {
    StreamHandler<WatchRequest, WatchResponse> handler =
        sink -> {
          sink.resumeAfter(HOUR_MILLIS, () -> {});
          return new StreamCalls().receiver(sink, StreamCalls.Manner.ECHO);
        };
    try (var port = StreamPort.serving(handler)) {
      for (int i = 0; i < CALLS; i++) {
        assertThat(port.open().take(1).halfClose().awaitEnd().isOk()).isTrue();
      }

      assertThat(port.memoryBudget.usedBytes()).isGreaterThan(CALLS * CALL_BYTES);
    }
  }
}
