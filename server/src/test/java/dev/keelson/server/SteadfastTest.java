package dev.keelson.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.status.EtcdError;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class SteadfastTest {
  private final AtomicInteger attempts = new AtomicInteger();
  private final CompletableFuture<Boolean> retriedInCommonPool = new CompletableFuture<>();

  /** The caller may be blocking the pool's only thread while it waits for the retry. */
  @Test
  void retryDoesNotNeedTheCommonPool() throws Exception {
    var call =
        new Steadfast().interceptCall(KVGrpc.getPutMethod(), CallOptions.DEFAULT, new FailsOnce());
    call.start(new ClientCall.Listener<>() {}, new Metadata());
    call.sendMessage(PutRequest.getDefaultInstance());
    call.halfClose();

    assertThat(retriedInCommonPool.get(60, TimeUnit.SECONDS)).isFalse();
  }

  private final class FailsOnce extends Channel {
    @Override
    public String authority() {
      return "test";
    }

    @Override
    public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
      return new ClientCall<>() {
        @Override
        public void start(Listener<R> listener, Metadata headers) {
          if (attempts.getAndIncrement() == 0) {
            listener.onClose(
                Status.UNAVAILABLE.withDescription(EtcdError.LEADER_CHANGED.message()),
                new Metadata());
          } else {
            retriedInCommonPool.complete(ForkJoinPool.commonPool().equals(ForkJoinTask.getPool()));
          }
        }

        @Override
        public void request(int messages) {}

        @Override
        public void cancel(@Nullable String message, @Nullable Throwable cause) {}

        @Override
        public void halfClose() {}

        @Override
        public void sendMessage(Q message) {}
      };
    }
  }
}
