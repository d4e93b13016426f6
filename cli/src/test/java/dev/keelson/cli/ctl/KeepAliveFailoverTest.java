package dev.keelson.cli.ctl;

import static org.assertj.core.api.Assertions.assertThat;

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

@Timeout(60)
@Tag("full")
class KeepAliveFailoverTest {
  private final AtomicInteger renewals = new AtomicInteger();

  @Test
  void renewalWithoutAResponseIsSentAgain() throws IOException {
    var member =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(new IgnoresTheFirstRenewal())
            .build()
            .start();
    try {
      var environment = Map.of("ETCDCTL_ENDPOINTS", "127.0.0.1:" + member.getPort());

      var run =
          Run.of("lease keep-alive 7 --once --command-timeout=1h --keepalive-time=1h", environment);

      assertThat(run.said()).contains("keepalived with TTL(10)");
    } finally {
      member.shutdownNow();
    }
  }

  private final class IgnoresTheFirstRenewal extends LeaseGrpc.LeaseImplBase {
    @Override
    public StreamObserver<LeaseKeepAliveRequest> leaseKeepAlive(
        StreamObserver<LeaseKeepAliveResponse> responses) {
      return new StreamObserver<>() {
        @Override
        public void onNext(LeaseKeepAliveRequest request) {
          if (renewals.incrementAndGet() > 1) {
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
