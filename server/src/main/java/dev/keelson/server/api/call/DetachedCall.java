package dev.keelson.server.api.call;

import dev.keelson.server.api.call.CallContext.Extent;
import dev.keelson.server.api.fair.Flow;
import dev.keelson.server.state.auth.Caller;
import dev.keelson.server.state.auth.Client;
import dev.keelson.storage.mvcc.ReadView;
import java.util.function.Consumer;

/**
 * A call whose work continues after its client has gone.
 *
 * @param dropsQueued whether queues may then drop the work that has not started
 */
record DetachedCall(UnaryCall<?, ?> call, CallLane lane, boolean dropsQueued)
    implements CallContext {
  @Override
  public boolean isCancelled() {
    return dropsQueued && call.isCancelled();
  }

  @Override
  public void resume(Runnable work) {
    lane.execute(call.retaining(() -> call.run(work)));
  }

  @Override
  public void afterResponses(Runnable work) {
    lane.execute(work);
  }

  @Override
  public void afterReading(Runnable work) {
    lane.schedule(0, work);
  }

  @Override
  public void resumeAfter(long millis, Runnable work) {
    lane.schedule(
        millis,
        call.retaining(
            () -> {
              if (!call.isOver() && !call.isCancelled()) {
                call.run(work);
              }
            }));
  }

  @Override
  public void whenOver(Runnable work) {
    call.whenOver(work);
  }

  @Override
  public void retainRequest() {
    call.retainRequest();
  }

  @Override
  public void releaseRequest() {
    call.releaseRequest();
  }

  @Override
  public CallContext detached() {
    return call.detached();
  }

  @Override
  public boolean hasAnswerMemory() {
    return call.hasAnswerMemory();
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
}
