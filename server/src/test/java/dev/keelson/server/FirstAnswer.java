package dev.keelson.server;

import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The first answer on a stream, or what ended it before. */
public final class FirstAnswer<T> implements StreamObserver<T> {
  private final CompletableFuture<T> first = new CompletableFuture<>();

  @Override
  public void onNext(T answer) {
    first.complete(answer);
  }

  @Override
  public void onError(Throwable cause) {
    first.completeExceptionally(cause);
  }

  @Override
  public void onCompleted() {
    first.completeExceptionally(new IllegalStateException("the stream ended without an answer"));
  }

  public T get() throws Exception {
    return first.get(60, TimeUnit.SECONDS);
  }
}
