package dev.keelson.server.api.call;

import dev.keelson.api.status.EtcdError;
import dev.keelson.server.replication.replica.Completion;
import dev.keelson.server.replication.replica.Outcome;
import dev.keelson.server.replication.replica.Replica;
import dev.keelson.storage.mvcc.ReadView;
import java.util.function.Consumer;
import java.util.function.Function;

/** Reads behind the read index: they see all that was acknowledged before (R16). Thread-safe. */
public record LinearizableReads(Replica replica, Access access) {
  /**
   * Begins a read of a call with one answer.
   *
   * @param read hands itself to a thread by {@link CallContext#read}; it may begin on the thread
   *     that found the store up to date, which saves the way over the connection's
   */
  public void begin(CallContext call, Answer<?> answer, Runnable read) {
    call.retainRequest();
    replica.awaitReadIndex(new Waiting(call, answer, access, read));
  }

  private record Waiting(CallContext call, Answer<?> answer, Access access, Runnable read)
      implements Completion<Long> {
    @Override
    public void complete(Outcome<Long> outcome) {
      switch (outcome) {
        case Outcome.Success<Long> unused -> access.onFittingThread(call, read);
        case Outcome.Failure<Long>(var error) -> call.resume(() -> answer.fail(error));
      }
      call.releaseRequest();
    }

    @Override
    public boolean isCancelled() {
      return call.isCancelled();
    }
  }

  /** As {@link StreamSink#read}, for a call with streams. */
  public <T> void read(
      StreamSink<?> sink,
      Function<ReadView, T> read,
      Consumer<T> then,
      Consumer<EtcdError> failed) {
    sink.retain();
    replica.awaitReadIndex(
        outcome -> {
          switch (outcome) {
            case Outcome.Success<Long> unused -> sink.read(read, then, failed);
            case Outcome.Failure<Long>(var error) -> sink.execute(() -> failed.accept(error));
          }
          sink.release();
        });
  }
}
