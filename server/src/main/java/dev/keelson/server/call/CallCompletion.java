package dev.keelson.server.call;

import dev.keelson.server.replica.Completion;
import dev.keelson.server.replica.Outcome;
import java.util.function.Consumer;

/**
 * A call that waits for an outcome, and goes on with it on its connection's thread. What a
 * cancelled call waits for need not be done.
 */
record CallCompletion<T>(CallContext call, Consumer<Outcome<T>> next) implements Completion<T> {
  @Override
  public void complete(Outcome<T> outcome) {
    call.resume(() -> next.accept(outcome));
    call.releaseRequest();
  }

  @Override
  public boolean isCancelled() {
    return call.isCancelled();
  }
}
