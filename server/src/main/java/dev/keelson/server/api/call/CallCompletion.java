package dev.keelson.server.api.call;

import dev.keelson.server.replication.replica.Completion;
import dev.keelson.server.replication.replica.Outcome;
import dev.keelson.server.state.apply.ApplyResult;
import dev.keelson.storage.mvcc.KeyValue;
import dev.keelson.storage.mvcc.ReadMemory;
import java.util.List;
import java.util.function.Consumer;

/**
 * A call that waits for an outcome, and goes on with it on its connection's thread. What a
 * cancelled call waits for need not be done.
 */
record CallCompletion<T>(CallContext call, Consumer<Outcome<T>> next) implements Completion<T> {
  @Override
  public void complete(Outcome<T> outcome) {
    long bytes = outcome instanceof Outcome.Success<T>(var value) ? valueBytes(value) : 0;
    if (bytes <= ClientAccount.SMALL_BYTES || call.holdResult(bytes)) {
      call.resume(() -> next.accept(outcome));
    }
    call.releaseRequest();
  }

  /** The stored values that a write returns; a small request can ask for many megabytes. */
  private static long valueBytes(Object result) {
    return switch (result) {
      case ApplyResult.PutDone done -> footprint(done.previous());
      case ApplyResult.DeleteDone done -> footprint(done.previous());
      case ApplyResult.TxnDone done -> done.response().getSerializedSize();
      case null, default -> 0;
    };
  }

  private static long footprint(List<KeyValue> values) {
    long bytes = 0;
    for (var value : values) {
      bytes += ReadMemory.footprint(value);
    }
    return bytes;
  }

  @Override
  public boolean isCancelled() {
    return call.isCancelled();
  }
}
