package dev.keelson.server.api.call;

import dev.keelson.server.api.call.ClientAccount.Use;
import dev.keelson.server.api.fair.Flow;
import dev.keelson.server.replication.replica.Completion;
import dev.keelson.server.replication.replica.Outcome;
import dev.keelson.server.state.auth.Caller;
import dev.keelson.server.state.auth.Client;
import dev.keelson.storage.mvcc.ReadView;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * A call whose work continues after its client has gone.
 *
 * @param dropsQueued whether queues may then drop the work that has not started
 */
record DetachedCall(UnaryCall<?, ?> call, boolean dropsQueued) implements CallContext {
  @Override
  public boolean isCancelled() {
    return dropsQueued && call.isCancelled();
  }

  @Override
  public void resume(Runnable work) {
    call.executor.execute(call.tracked(() -> call.run(work)));
  }

  @Override
  public void resumeAfter(long millis, Runnable work) {
    call.resumeAfter(
        millis,
        () -> {
          if (!call.isOver()) {
            work.run();
          }
        });
  }

  @Override
  public <T> Completion<T> track(Completion<T> callback) {
    return call.track(callback, dropsQueued);
  }

  /** The result is charged but never refused, because the handler must see it. */
  @Override
  public <T> Completion<T> onOutcome(Consumer<Outcome<T>> next) {
    return track(
        outcome ->
            call.executor.execute(
                call.carrying(
                    Use.BUILDING,
                    UnaryCall.valueBytes(outcome),
                    () -> call.run(() -> next.accept(outcome)))));
  }

  /** The result is not the response, so it gets no reservation. */
  @Override
  public void proposeWithResult(Runnable write) {
    write.run();
  }

  @Override
  public void charge(long bytes) {
    call.charge(bytes);
  }

  @Override
  public void afterResponses(Runnable work) {
    call.afterResponses(work);
  }

  @Override
  public void afterReading(Runnable work) {
    call.afterReading(work);
  }

  @Override
  public void whenOver(Runnable work) {
    call.whenOver(work);
  }

  @Override
  public void endThrough(Executor hub) {
    call.endThrough(hub);
  }

  @Override
  public void reportReadsTo(LongConsumer bytes) {
    call.reportReadsTo(bytes);
  }

  @Override
  public CallContext detached() {
    return call.detached();
  }

  @Override
  public CallContext detachedOnceProposed() {
    return call.detachedOnceProposed();
  }

  @Override
  public boolean hasResponseMemory() {
    return call.hasResponseMemory();
  }

  @Override
  public boolean hasResultMemory() {
    return call.hasResultMemory();
  }

  @Override
  public Credentials credentials() {
    return call.credentials();
  }

  @Override
  public Client client() {
    return call.client();
  }

  @Override
  public Flow flow() {
    return call.flow();
  }

  @Override
  public void identified(Caller caller) {
    call.identified(caller);
  }

  @Override
  public void read(Extent extent, Consumer<ReadView> read) {
    call.read(extent, read);
  }

  @Override
  public void readOrStream(Extent extent, Consumer<ReadView> read, AnswerSource.Opener opener) {
    call.readOrStream(extent, read, opener);
  }

  @Override
  public void stream(AnswerSource.Opener opener) {
    call.stream(opener);
  }

  @Override
  public void respondOn(Executor thread, Runnable work) {
    call.respondOn(thread, work);
  }
}
