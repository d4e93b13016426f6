package dev.keelson.server.api.call;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.etcdserverpb.RangeResponse;
import dev.keelson.server.api.service.MemoryStore;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A call that waits for memory does no work until it can proceed, times out, or is canceled. */
@Tag("MEM-bound")
class MemoryWaitersTest {
  private static final int BYTES = 1 << 20;
  private final ManualCall<RangeRequest, RangeResponse> call =
      new ManualCall<>(KVGrpc.getRangeMethod(), new MemoryStore()::openView);
  private final MemoryReservation other = call.takeResponseMemory();
  private int reads;

  @BeforeEach
  void waitForMemory() {
    call.unary(
        RangeRequest.getDefaultInstance(),
        (_, scope, _) ->
            scope.stream(
                resources -> {
                  reads++;
                  resources.memory().take(BYTES);
                  return Optional.of(() -> new AnswerPart(new byte[BYTES], 0, BYTES));
                }));
    call.run();
    assertThat(call.tasks).isEmpty();
    assertThat(call.budget.waitingCalls()).isOne();
  }

  @Test
  void proceedsAfterAReleaseWithoutATick() {
    other.close();
    call.run();

    assertThat(call.status.isOk()).isTrue();
    assertThat(reads).isEqualTo(2);
  }

  @Test
  void failsAtItsDeadline() {
    for (long millis = 0;
        millis <= call.budget.memoryTimeoutMillis();
        millis += MemoryBudget.TICK_MILLIS) {
      assertThat(call.status).isSameAs(ManualCall.OPEN);
      assertThat(reads).isOne();
      call.budget.tick();
      call.run();
    }

    assertThat(call.status.getDescription()).isEqualTo("etcdserver: too many requests");
  }

  @Test
  void leavesTheQueueWhenCanceled() {
    call.cancel();
    call.run();

    assertThat(call.budget.waitingCalls()).isZero();
    assertThat(call.account.heldBytes()).isZero();
    assertThat(reads).isOne();
  }
}
