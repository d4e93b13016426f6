package dev.keelson.server.api.call;

import dev.keelson.api.status.EtcdError;
import dev.keelson.server.replication.replica.Outcome;
import dev.keelson.server.replication.replica.Replica;
import java.util.function.Consumer;

/** Reads behind the read index: they see all that was acknowledged before (R16). Thread-safe. */
public record LinearizableReads(Replica replica, Access access) {
  /**
   * Begins the read of a unary call.
   *
   * @param read calls {@link CallContext#read}. It may run on the thread that completes the read
   *     index, which saves a step on the connection's thread
   */
  public void begin(CallContext call, Answer<?> answer, Runnable read) {
    begin(call, answer::fail, () -> access.onFittingThread(call, read));
  }

  /** The same for any call. The read runs on the thread that completes the read index. */
  public void begin(CallScope call, Consumer<EtcdError> failed, Runnable read) {
    replica.awaitReadIndex(
        call.track(
            outcome -> {
              switch (outcome) {
                case Outcome.Success<Long> unused -> read.run();
                case Outcome.Failure<Long>(var error) -> call.resume(() -> failed.accept(error));
              }
            }));
  }
}
