package dev.keelson.client;

import static java.time.Duration.ofMinutes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.keelson.api.etcdserverpb.AuthGrpc;
import dev.keelson.api.etcdserverpb.AuthenticateRequest;
import dev.keelson.api.etcdserverpb.AuthenticateResponse;
import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.etcdserverpb.RangeResponse;
import dev.keelson.api.etcdserverpb.ResponseHeader;
import dev.keelson.api.etcdserverpb.WatchGrpc;
import dev.keelson.api.etcdserverpb.WatchRequest;
import dev.keelson.api.etcdserverpb.WatchResponse;
import dev.keelson.api.mvccpb.Event;
import dev.keelson.api.mvccpb.KeyValue;
import dev.keelson.api.status.EtcdError;
import dev.keelson.api.timeline.CurrentTimelineResponse;
import dev.keelson.api.timeline.TimelineInfo.Cause;
import io.grpc.BindableService;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Watches on members that refuse or forget them. */
@Timeout(120)
@Tag("full")
class WatchStreamsTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  /** Gives each client a new token. */
  private static final class Logins extends AuthGrpc.AuthImplBase {
    private final AtomicInteger tokens = new AtomicInteger();

    @Override
    public void authenticate(
        AuthenticateRequest request, StreamObserver<AuthenticateResponse> answer) {
      String token = "t" + tokens.incrementAndGet();
      answer.onNext(AuthenticateResponse.newBuilder().setToken(token).build());
      answer.onCompleted();
    }
  }

  /** Answers the request that creates a watch on each of its streams. */
  private abstract static class Watching extends WatchGrpc.WatchImplBase {
    private final AtomicInteger streams = new AtomicInteger();

    abstract void create(int stream, StreamObserver<WatchResponse> answer);

    @Override
    public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> answer) {
      int stream = streams.incrementAndGet();
      return new StreamObserver<>() {
        @Override
        public void onNext(WatchRequest request) {
          if (request.hasCreateRequest()) {
            create(stream, answer);
          }
        }

        @Override
        public void onError(Throwable cause) {}

        @Override
        public void onCompleted() {}
      };
    }
  }

  private static WatchResponse.Builder created() {
    return WatchResponse.newBuilder().setWatchId(1).setCreated(true);
  }

  private static WatchResponse event(long revision) {
    var kv = KeyValue.newBuilder().setKey(Bytes.of("a").toByteString()).setModRevision(revision);
    return WatchResponse.newBuilder()
        .setWatchId(1)
        .addEvents(Event.newBuilder().setKv(kv.setVersion(1)))
        .build();
  }

  @Test
  void oneLateWatchDoesNotMakeAllLaterOnesLate() {
    var reads = new AtomicInteger();
    var kv =
        new KVGrpc.KVImplBase() {
          @Override
          public void range(RangeRequest request, StreamObserver<RangeResponse> answer) {
            if (!request.getKey().toStringUtf8().equals("late")) {
              reads.set(Integer.parseInt(request.getKey().toStringUtf8()));
              var header = ResponseHeader.newBuilder().setRevision(1);
              answer.onNext(RangeResponse.newBuilder().setHeader(header).build());
              answer.onCompleted();
            }
          }
        };
    var silent =
        new Watching() {
          @Override
          void create(int stream, StreamObserver<WatchResponse> answer) {}
        };
    var builder = KeelsonClient.builder().readAttemptTimeout(Duration.ofMillis(300));
    try (var member = new ScriptedMember(kv, silent);
        var client = builder.endpoints(member.endpoint()).build()) {
      client.watches().listen(WatchSpec.key("late"), changes -> {});

      var watches = new AtomicInteger();
      BooleanSupplier startsBeforeReturning =
          () -> {
            int number = watches.incrementAndGet();
            client.watches().listen(WatchSpec.key("" + number), changes -> {});
            return reads.get() == number;
          };
      await()
          .atMost(PATIENCE)
          .until(() -> IntStream.range(0, 20).allMatch(i -> startsBeforeReturning.getAsBoolean()));
    }
  }

  @Test
  void aQuietWatchOutlivesAnyNumberOfTokens() {
    var watching =
        new Watching() {
          @Override
          void create(int stream, StreamObserver<WatchResponse> answer) {
            if (stream % 2 == 0) {
              var refusal = created().setCanceled(true);
              answer.onNext(
                  refusal.setCancelReason(EtcdError.INVALID_AUTH_TOKEN.message()).build());
              return;
            }
            answer.onNext(created().build());
            if (stream < 11) {
              answer.onError(ScriptedMember.failure(EtcdError.LEADER_CHANGED));
            } else {
              answer.onNext(event(7));
            }
          }
        };
    try (var member = new ScriptedMember(new Logins(), watching);
        var client =
            KeelsonClient.builder().endpoints(member.endpoint()).credentials("ann", "pw").build()) {
      var collected = Collected.all();
      client.watches().publisher(WatchSpec.key("a").fromRevision(5)).subscribe(collected);

      await()
          .atMost(PATIENCE)
          .until(() -> collected.failure() != null || !collected.told().isEmpty());

      assertThat(collected.failure()).isNull();
      assertThat(collected.revisions()).containsExactly(7L);
    }
  }

  private static final Context.Key<String> TOKEN = Context.key("token");

  /** Passes the token of a call to the handlers. */
  private static BindableService withTokens(BindableService service) {
    var header = Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);
    var noting =
        new ServerInterceptor() {
          @Override
          public <Q, R> ServerCall.Listener<Q> interceptCall(
              ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
            String token = String.valueOf(headers.get(header));
            var context = Context.current().withValue(TOKEN, token);
            return Contexts.interceptCall(context, call, headers, next);
          }
        };
    var seeing = ServerInterceptors.intercept(service, noting);
    return () -> seeing;
  }

  /**
   * The behaviour of etcd 3.4.21 and 3.5.5: a watch gets "permission denied" for any authentication
   * error.
   */
  private static final class OldAccess {
    private static final String DENIED =
        "rpc error: code = PermissionDenied desc = " + EtcdError.PERMISSION_DENIED.message();

    final AtomicInteger refusals = new AtomicInteger();
    private final String goodToken;
    private final boolean permitted;

    /**
     * @param goodToken the only token that has not expired
     * @param permitted whether its user may watch
     */
    OldAccess(String goodToken, boolean permitted) {
      this.goodToken = goodToken;
      this.permitted = permitted;
    }

    BindableService watches() {
      return withTokens(
          new Watching() {
            @Override
            void create(int stream, StreamObserver<WatchResponse> answer) {
              if (permitted && goodToken.equals(TOKEN.get())) {
                answer.onNext(created().build());
                answer.onNext(event(7));
              } else {
                refusals.incrementAndGet();
                answer.onNext(created().setCanceled(true).setCancelReason(DENIED).build());
              }
            }
          });
    }

    BindableService reads() {
      return withTokens(
          new KVGrpc.KVImplBase() {
            @Override
            public void range(RangeRequest request, StreamObserver<RangeResponse> answer) {
              // A token expires after the read that precedes the first stream.
              if (refusals.get() == 0 || goodToken.equals(TOKEN.get())) {
                answer.onNext(RangeResponse.getDefaultInstance());
                answer.onCompleted();
              } else {
                answer.onError(ScriptedMember.failure(EtcdError.INVALID_AUTH_TOKEN));
              }
            }
          });
    }
  }

  private static Collected watchThrough(OldAccess access) {
    try (var member = new ScriptedMember(new Logins(), access.watches(), access.reads());
        var client =
            KeelsonClient.builder().endpoints(member.endpoint()).credentials("ann", "pw").build()) {
      var collected = Collected.all();
      client.watches().publisher(WatchSpec.key("a").fromRevision(5)).subscribe(collected);
      await()
          .atMost(PATIENCE)
          .until(() -> collected.failure() != null || !collected.told().isEmpty());
      return collected;
    }
  }

  @Test
  void aWatchIsTriedWithANewTokenThoughItsMemberSaysPermissionDenied() {
    var access = new OldAccess("t2", true);

    var collected = watchThrough(access);

    assertThat(collected.failure()).isNull();
    assertThat(collected.revisions()).containsExactly(7L);
    assertThat(access.refusals).hasValue(1);
  }

  @Test
  void aWatchThatIsNotPermittedFailsAtOnce() {
    var access = new OldAccess("t1", false);

    assertThat(watchThrough(access).failure()).isInstanceOf(AccessDeniedException.class);
    assertThat(access.refusals).hasValue(1);
  }

  @Test
  void aWatchThatKnowsMoreThanARestoredStoreIsToldSo() {
    var watching =
        new Watching() {
          @Override
          void create(int stream, StreamObserver<WatchResponse> answer) {
            var header = ResponseHeader.newBuilder().setRevision(7);
            answer.onNext(created().setHeader(header).build());
            if (stream == 1) {
              answer.onError(ScriptedMember.failure(EtcdError.STOPPED));
            }
          }
        };
    var restored =
        new KVGrpc.KVImplBase() {
          @Override
          public void range(RangeRequest request, StreamObserver<RangeResponse> answer) {
            var header = ResponseHeader.newBuilder().setRevision(3);
            answer.onNext(RangeResponse.newBuilder().setHeader(header).build());
            answer.onCompleted();
          }
        };
    try (var member = new ScriptedMember(watching, restored);
        var client =
            KeelsonClient.builder()
                .endpoints(member.endpoint())
                .readAttemptTimeout(ofMinutes(1))
                .build()) {
      var ahead = Collected.all();
      client.watches().publisher(WatchSpec.key("a").fromRevision(5)).subscribe(ahead);

      await().atMost(PATIENCE).until(() -> ahead.failure() != null);
      assertThat(ahead.failure()).isInstanceOf(CompactedException.class);
    }
  }

  @Test
  void aWatchWhoseExecutorRefusesToTellItFails() {
    var watching =
        new Watching() {
          @Override
          void create(int stream, StreamObserver<WatchResponse> answer) {
            answer.onNext(created().build());
            answer.onNext(event(7));
          }
        };
    Executor closed =
        task -> {
          throw new RejectedExecutionException("closed");
        };
    try (var member = new ScriptedMember(watching);
        var client =
            KeelsonClient.builder().endpoints(member.endpoint()).executor(closed).build()) {
      var collected = Collected.all();
      client.watches().publisher(WatchSpec.key("a").fromRevision(5)).subscribe(collected);

      await().atMost(PATIENCE).until(() -> collected.failure() != null);
      assertThat(collected.failure()).isInstanceOf(RejectedExecutionException.class);
    }
  }

  @Test
  void firstTimelineOfAClusterIsARestoreOnlyIfItsCauseSaysSo() {
    var header = ResponseHeader.newBuilder().setClusterId(7).build();
    var later = CurrentTimelineResponse.newBuilder().setHeader(header).setId("a");
    var before = new Position(header);

    assertThat(before.conflictsWith(new Position(later.setCause(Cause.RESTORE).build()))).isTrue();
    assertThat(before.conflictsWith(new Position(later.setCause(Cause.TAKEOVER).build())))
        .isFalse();
  }

  @Test
  void progressIsTrustedOnlyFromVersionsThatOrderItAfterEvents() {
    assertThat(List.of("3.4.31", "3.5.13", "3.6.0", "3.7.0-rc.1"))
        .allMatch(ProgressSupport::isReliable);
    assertThat(List.of("3.3.40", "3.4.30", "3.5.12", "")).noneMatch(ProgressSupport::isReliable);
  }
}
