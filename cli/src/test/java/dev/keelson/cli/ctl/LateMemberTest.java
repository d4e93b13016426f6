package dev.keelson.cli.ctl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.PutResponse;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.etcdserverpb.RangeResponse;
import dev.keelson.client.RawCalls;
import dev.keelson.machine.net.ReservedPort;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A member that starts to listen just when a command reaches its dial timeout. */
@Timeout(120)
class LateMemberTest {
  private final ReservedPort port = ReservedPort.any();
  private final AtomicInteger puts = new AtomicInteger();
  private final Server member =
      NettyServerBuilder.forAddress(
              new InetSocketAddress(InetAddress.getLoopbackAddress(), port.number()))
          .addService(new CountsPuts())
          .build();

  @AfterEach
  void stopMember() {
    member.shutdownNow();
    port.close();
  }

  @Test
  void writeIsNotSentAfterTheCommandReportedNoReachableMember() throws CtlException {
    try (var session = session(Program.KEELSON)) {
      RawCalls calls = session.client().raw();
      var put = calls.change(KVGrpc.getPutMethod(), PutRequest.getDefaultInstance());
      awaitRefusedConnection(session);

      assertThatThrownBy(() -> session.await(put)).hasMessageStartingWith("no member can be");

      startMember(calls);
      assertThat(put.handle((_, _) -> puts.get()).join()).isZero();
    }
  }

  @ParameterizedTest
  @CsvSource({"KEELSON, may have been applied", "ETCDCTL, context deadline exceeded"})
  void resultIsUnknownIfAMemberRespondsBeforeTheCancellation(Program program, String message)
      throws CtlException {
    try (var session = session(program)) {
      RawCalls calls = session.client().raw();
      var _ = calls.change(KVGrpc.getPutMethod(), PutRequest.getDefaultInstance());
      awaitRefusedConnection(session);
      var canceledLate =
          new CompletableFuture<PutResponse>() {
            @Override
            public boolean cancel(boolean interrupt) {
              startMember(calls);
              return super.cancel(interrupt);
            }
          };

      assertThatThrownBy(() -> session.await(canceledLate)).hasMessageContaining(message);
    }
  }

  private Session session(Program program) throws CtlException {
    var flags =
        List.of("--endpoints=" + port.endpoint(), "--dial-timeout=200ms", "--command-timeout=1m");
    var settings = Settings.read(Arguments.parse(flags, GlobalFlags.ALL), Map.of());
    var terminal =
        new Terminal(InputStream.nullInputStream(), OutputStream.nullOutputStream(), System.err);
    return new Session(Run.call(program, flags, Map.of()), settings, terminal, FollowUp.NONE);
  }

  private static void awaitRefusedConnection(Session session) {
    Awaitility.await()
        .forever()
        .pollInSameThread()
        .untilAsserted(() -> assertThatThrownBy(session::requireReachable));
  }

  /** Returns once the client has a connection to the member. */
  private void startMember(RawCalls calls) {
    try {
      member.start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    calls.read(KVGrpc.getRangeMethod(), RangeRequest.getDefaultInstance()).join();
  }

  private final class CountsPuts extends KVGrpc.KVImplBase {
    @Override
    public void put(PutRequest request, StreamObserver<PutResponse> response) {
      puts.incrementAndGet();
      response.onNext(PutResponse.getDefaultInstance());
      response.onCompleted();
    }

    @Override
    public void range(RangeRequest request, StreamObserver<RangeResponse> response) {
      response.onNext(RangeResponse.getDefaultInstance());
      response.onCompleted();
    }
  }
}
