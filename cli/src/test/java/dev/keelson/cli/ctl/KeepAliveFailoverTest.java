package dev.keelson.cli.ctl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.keelson.api.etcdserverpb.LeaseGrpc;
import dev.keelson.api.etcdserverpb.LeaseKeepAliveRequest;
import dev.keelson.api.etcdserverpb.LeaseKeepAliveResponse;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
@Tag("full")
class KeepAliveFailoverTest {
  private final AtomicInteger renewals = new AtomicInteger();

  @Test
  void renewalIsRepeatedUntilOneAttemptHasHadTheWholeTimeout() throws IOException {
    var member =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(new IgnoresTwoRenewals())
            .build()
            .start();
    try {
      var environment = Map.of("ETCDCTL_ENDPOINTS", "127.0.0.1:" + member.getPort());

      String command = "lease keep-alive 7 --once --command-timeout=3s --keepalive-time=1h";

      // Attempts wait 1, 2 and 3 s. On a busy machine, one of them may not reach the member.
      await()
          .pollInSameThread()
          .untilAsserted(
              () -> {
                renewals.set(0);
                assertThat(Run.of(command, environment).said()).contains("keepalived with TTL(10)");
              });
    } finally {
      member.shutdownNow();
    }
  }

  private final class IgnoresTwoRenewals extends LeaseGrpc.LeaseImplBase {
    @Override
    public StreamObserver<LeaseKeepAliveRequest> leaseKeepAlive(
        StreamObserver<LeaseKeepAliveResponse> responses) {
      return new StreamObserver<>() {
        @Override
        public void onNext(LeaseKeepAliveRequest request) {
          if (renewals.incrementAndGet() > 2) {
            responses.onNext(LeaseKeepAliveResponse.newBuilder().setID(7).setTTL(10).build());
          }
        }

        @Override
        public void onError(Throwable cause) {}

        @Override
        public void onCompleted() {}
      };
    }
  }
}
