package dev.keelson.client;

import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.timeline.CurrentTimelineRequest;
import dev.keelson.api.timeline.TimelineGrpc;
import java.time.Duration;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Asks for the cluster's current {@link Position}. If the server has no timeline service, a read of
 * one key provides the cluster ID and the revision.
 */
record PositionLookup(Calls calls, Namespace namespace, KeyRange readable, Duration timeout) {
  Position await() {
    try {
      return calls.await(timeline());
    } catch (KeelsonException e) {
      if (Failures.isTemporary(e)) {
        throw e;
      }
      return calls.await(read());
    }
  }

  /** Passes the position or the failure to the consumer, on the loop. */
  void start(BiConsumer<@Nullable Position, @Nullable Throwable> consumer) {
    start(
        timeline(),
        (found, failure) -> {
          if (failure == null || Failures.isTemporary(failure)) {
            consumer.accept(found, failure);
          } else {
            start(read(), consumer);
          }
        });
  }

  private void start(
      Call<?, ?, Position> call, BiConsumer<@Nullable Position, @Nullable Throwable> consumer) {
    var unused =
        calls
            .start(call)
            .whenComplete(
                (found, failure) -> calls.loop().later(() -> consumer.accept(found, failure)));
  }

  private Call<?, ?, Position> timeline() {
    return new Call<>(
        TimelineGrpc.getCurrentMethod(),
        CurrentTimelineRequest.getDefaultInstance(),
        CallKind.PROBE,
        timeout,
        null,
        Position::new);
  }

  /** Permission to read the range is enough for this read. */
  Call<?, ?, Position> read() {
    return new Call<>(
        KVGrpc.getRangeMethod(),
        Get.key(readable.key()).keysOnly().message(namespace),
        CallKind.LINEARIZABLE_READ,
        timeout,
        null,
        response -> new Position(response.getHeader()));
  }
}
