package dev.keelson.client;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.keelson.api.etcdserverpb.AuthGrpc;
import dev.keelson.api.etcdserverpb.AuthenticateRequest;
import dev.keelson.api.etcdserverpb.AuthenticateResponse;
import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.PutResponse;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.etcdserverpb.RangeResponse;
import dev.keelson.api.etcdserverpb.RangeStreamResponse;
import dev.keelson.api.etcdserverpb.ResponseHeader;
import dev.keelson.api.etcdserverpb.WatchGrpc;
import dev.keelson.api.etcdserverpb.WatchRequest;
import dev.keelson.api.etcdserverpb.WatchResponse;
import dev.keelson.api.mvccpb.Event;
import dev.keelson.api.mvccpb.KeyValue;
import dev.keelson.api.status.EtcdError;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Calls that fail because users or roles change while they are in progress. */
@Timeout(120)
@Tag("full")
@Tag("safety")
@Tag("LR16")
class AuthChangeRetryTest {
  private static final EtcdError OLD = EtcdError.AUTH_OLD_REVISION;

  enum Identity {
    /** The client sends no token. */
    CERTIFICATE,
    SIMPLE_TOKEN,
    PASSWORD
  }

  /** The number of requests that the member has yet to refuse. */
  private final AtomicInteger refusals = new AtomicInteger();

  private final AtomicInteger accepted = new AtomicInteger();

  @AutoClose
  private final ScriptedMember member =
      new ScriptedMember(new Logins(), new Keys(), new Watching());

  private ClientBuilder builder() {
    return KeelsonClient.builder()
        .endpoints(member.endpoint())
        .callTimeout(ofMinutes(10))
        .readAttemptTimeout(ofMinutes(1));
  }

  @ParameterizedTest
  @EnumSource
  void callsAndStreamsAreRetried(Identity identity) {
    var builder =
        switch (identity) {
          case CERTIFICATE -> builder();
          case SIMPLE_TOKEN -> builder().token("abcdefgh.7");
          case PASSWORD -> builder().credentials("ann", "pw");
        };
    try (var client = builder.build()) {
      refusals.set(4); // more than the retries with a new token
      client.kv().put("a", "1");
      assertThat(accepted).hasValue(1);

      refusals.set(2);
      assertThat(scan(client)).isEqualTo(2);

      refusals.set(2);
      assertThat(watch(client)).isInstanceOf(Changes.class);
    }
  }

  @Test
  void retriesEndAtTheTimeout() {
    try (var client = builder().build()) {
      refusals.set(Integer.MAX_VALUE);

      assertThatThrownBy(() -> client.kv().within(ofMillis(200)).put("a", "1"))
          .isInstanceOf(KeelsonException.class);
      assertThat(watch(client)).isInstanceOf(AccessDeniedException.class);
    }
  }

  @Test
  void givenJwtIsNotRetried() {
    try (var client = builder().token("header.claims.signature").build()) {
      refusals.set(3);

      assertThatThrownBy(() -> client.kv().put("a", "1")).isInstanceOf(AccessDeniedException.class);
      assertThatThrownBy(() -> scan(client)).isInstanceOf(AccessDeniedException.class);
      assertThat(watch(client)).isInstanceOf(AccessDeniedException.class);
      assertThat(accepted).hasValue(0);
    }
  }

  private static long scan(KeelsonClient client) {
    try (var all = client.kv().stream(Get.range(KeyRange.all()))) {
      return all.toList().size();
    }
  }

  /** The first changes of a watch, or its failure. */
  @SuppressWarnings("try") // the resource is only held open
  private static Object watch(KeelsonClient client) {
    var first = new CompletableFuture<Object>();
    var listener =
        new WatchListener() {
          @Override
          public void changed(Changes changes) {
            first.complete(changes);
          }

          @Override
          public void failed(RuntimeException failure) {
            first.complete(failure);
          }
        };
    try (var unused = client.watches().listen(WatchSpec.key("a"), listener)) {
      return first.join();
    }
  }

  private boolean accepts() {
    if (refusals.getAndDecrement() > 0) {
      return false;
    }
    accepted.incrementAndGet();
    return true;
  }

  private <R> void respondOrRefuse(StreamObserver<R> to, R response) {
    if (accepts()) {
      respond(to, response);
    } else {
      to.onError(ScriptedMember.failure(OLD));
    }
  }

  private static <R> void respond(StreamObserver<R> to, R response) {
    to.onNext(response);
    to.onCompleted();
  }

  private static KeyValue.Builder key(String name) {
    return KeyValue.newBuilder().setKey(Bytes.of(name).toByteString()).setModRevision(8);
  }

  private record Requests<Q>(Consumer<Q> next) implements StreamObserver<Q> {
    @Override
    public void onNext(Q request) {
      next.accept(request);
    }

    @Override
    public void onError(Throwable cause) {}

    @Override
    public void onCompleted() {}
  }

  private static final class Logins extends AuthGrpc.AuthImplBase {
    @Override
    public void authenticate(AuthenticateRequest request, StreamObserver<AuthenticateResponse> to) {
      respond(to, AuthenticateResponse.newBuilder().setToken("header.claims.signature").build());
    }
  }

  private final class Keys extends KVGrpc.KVImplBase {
    @Override
    public void put(PutRequest request, StreamObserver<PutResponse> to) {
      respondOrRefuse(to, PutResponse.getDefaultInstance());
    }

    @Override
    public void range(RangeRequest request, StreamObserver<RangeResponse> to) {
      var page = RangeResponse.newBuilder().addKvs(key("a")).setMore(true);
      respond(to, page.setHeader(ResponseHeader.newBuilder().setRevision(7)).build());
    }

    @Override
    public void rangeStream(RangeRequest request, StreamObserver<RangeStreamResponse> to) {
      var rest = RangeResponse.newBuilder().addKvs(key("b"));
      respondOrRefuse(to, RangeStreamResponse.newBuilder().setRangeResponse(rest).build());
    }
  }

  private final class Watching extends WatchGrpc.WatchImplBase {
    @Override
    public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> to) {
      return new Requests<>(
          request -> {
            if (!request.hasCreateRequest()) {
              return;
            }
            var response = WatchResponse.newBuilder().setWatchId(1).setCreated(true);
            if (accepts()) {
              to.onNext(response.build());
              var event = Event.newBuilder().setKv(key("a").setVersion(1));
              to.onNext(response.setCreated(false).addEvents(event).build());
            } else {
              String reason = "rpc error: code = InvalidArgument desc = " + OLD.message();
              to.onNext(response.setWatchId(-1).setCanceled(true).setCancelReason(reason).build());
            }
          });
    }
  }
}
