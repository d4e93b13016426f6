package dev.keelson.cli.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.LeaseGrpc;
import dev.keelson.api.etcdserverpb.LeaseKeepAliveRequest;
import dev.keelson.api.etcdserverpb.LeaseKeepAliveResponse;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.PutResponse;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.etcdserverpb.RangeResponse;
import dev.keelson.api.etcdserverpb.RangeStreamResponse;
import dev.keelson.api.etcdserverpb.ResponseHeader;
import dev.keelson.api.etcdserverpb.WatchGrpc;
import dev.keelson.api.etcdserverpb.WatchRequest;
import dev.keelson.api.etcdserverpb.WatchResponse;
import dev.keelson.api.mvccpb.KeyValue;
import dev.keelson.api.status.EtcdError;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands without a token, as with a client certificate, while users or roles change. */
@Timeout(120)
@Tag("full")
@Tag("safety")
@Tag("LR16")
class AuthChangeCommandsTest {
  private static final String OLD = EtcdError.AUTH_OLD_REVISION.message();
  private static final ResponseHeader HEADER = ResponseHeader.newBuilder().setRevision(7).build();

  /** The number of requests that the member has yet to refuse. */
  private final AtomicInteger refusals = new AtomicInteger();

  private Server member;

  @BeforeEach
  void start() throws IOException {
    member =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(new Keys())
            .addService(new Renewals())
            .addService(new Watches())
            .build()
            .start();
  }

  @AfterEach
  void stop() {
    member.shutdownNow();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "put a 1",
        "lease keep-alive 7 --once",
        "watch a",
        "get k --prefix --stream",
        "get k --prefix --stream -w json",
        "get k --prefix --stream -w json --limit=3"
      })
  void commandPrintsTheSameAsWithoutRefusals(String command) {
    var undisturbed = run(command, 0);

    assertThat(run(command, 4)).isEqualTo(undisturbed);
    assertThat(refusals).hasValueLessThanOrEqualTo(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"put a 1", "lease keep-alive 7 --once", "get k --prefix --stream"})
  void givenJwtIsNotRetried(String command) {
    assertThat(run(command + " --auth-jwt-token=a.b.c", 1).said()).contains(OLD);
  }

  /** Neither the revision of the first stream nor the position in a sorted range is known. */
  @ParameterizedTest
  @ValueSource(strings = {"--consistency=s", "--sort-by=VALUE"})
  void rangeThatCannotResumeFails(String flag) {
    assertThat(run("get k --prefix --stream " + flag, 1).said()).contains(OLD);
  }

  @Test
  void retriesEndAtTheCommandTimeout() {
    var run = run("lease keep-alive 7 --once --command-timeout=200ms", Integer.MAX_VALUE);

    assertThat(run.exitCode()).isNotZero();
  }

  private Run run(String command, int refused) {
    refusals.set(refused);
    String flags = command.contains("-timeout") ? "" : " --command-timeout=1m";
    return Run.of(
        command + flags + " --dial-timeout=1m --keepalive-time=1h",
        Map.of("ETCDCTL_ENDPOINTS", "127.0.0.1:" + member.getPort()));
  }

  private boolean refuses(StreamObserver<?> to) {
    boolean refuses = refusals.getAndDecrement() > 0;
    if (refuses) {
      to.onError(Status.INVALID_ARGUMENT.withDescription(OLD).asRuntimeException());
    }
    return refuses;
  }

  private static <R> void respond(StreamObserver<R> to, R response) {
    to.onNext(response);
    to.onCompleted();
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

  private final class Keys extends KVGrpc.KVImplBase {
    @Override
    public void put(PutRequest request, StreamObserver<PutResponse> to) {
      if (!refuses(to)) {
        respond(to, PutResponse.getDefaultInstance());
      }
    }

    @Override
    public void range(RangeRequest request, StreamObserver<RangeResponse> to) {
      respond(to, RangeResponse.newBuilder().setHeader(HEADER).build());
    }

    /** Sends one key in each message, and may refuse after each. Values show the revision. */
    @Override
    public void rangeStream(RangeRequest request, StreamObserver<RangeStreamResponse> to) {
      List<String> keys =
          Stream.of("k1", "k2", "k3", "k4", "k5")
              .filter(key -> key.compareTo(request.getKey().toStringUtf8()) >= 0)
              .toList();
      long revision = request.getRevision() > 0 ? request.getRevision() : 100 + refusals.get();
      long count = Math.min(keys.size(), request.getLimit() > 0 ? request.getLimit() : 5);
      for (int i = 0; i < count; i++) {
        var part =
            RangeResponse.newBuilder()
                .addKvs(
                    KeyValue.newBuilder()
                        .setKey(ByteString.copyFromUtf8(keys.get(i)))
                        .setValue(ByteString.copyFromUtf8("at " + revision)));
        if (i == count - 1) {
          part.setHeader(HEADER).setCount(keys.size()).setMore(count < keys.size());
        }
        to.onNext(RangeStreamResponse.newBuilder().setRangeResponse(part).build());
        if (refuses(to)) {
          return;
        }
      }
      to.onCompleted();
    }
  }

  private final class Renewals extends LeaseGrpc.LeaseImplBase {
    @Override
    public StreamObserver<LeaseKeepAliveRequest> leaseKeepAlive(
        StreamObserver<LeaseKeepAliveResponse> to) {
      return new Requests<>(
          _ -> {
            if (!refuses(to)) {
              to.onNext(LeaseKeepAliveResponse.newBuilder().setID(7).setTTL(10).build());
            }
          });
    }
  }

  /** A watch that is not refused ends with a compaction. */
  private final class Watches extends WatchGrpc.WatchImplBase {
    @Override
    public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> to) {
      return new Requests<>(
          _ -> {
            var end = WatchResponse.newBuilder().setHeader(HEADER).setCanceled(true);
            boolean refuses = refusals.getAndDecrement() > 0;
            to.onNext((refuses ? end.setCancelReason(OLD) : end.setCompactRevision(5)).build());
          });
    }
  }
}
