package dev.keelson.cli.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.api.etcdserverpb.CompactionRequest;
import dev.keelson.api.etcdserverpb.CompactionResponse;
import dev.keelson.api.etcdserverpb.DefragmentRequest;
import dev.keelson.api.etcdserverpb.DefragmentResponse;
import dev.keelson.api.etcdserverpb.DeleteRangeRequest;
import dev.keelson.api.etcdserverpb.DeleteRangeResponse;
import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.MaintenanceGrpc;
import dev.keelson.api.status.EtcdError;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The results of these failures are known, so the commands must not ask to check the data. */
class FailedMaintenanceTest {
  private static final String REFUSAL = "cannot defragment: this member's data is corrupt";

  private final Server member =
      NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0))
          .addService(new FailsCompaction())
          .addService(new RefusesDefragmentation())
          .build();

  @BeforeEach
  void startMember() throws IOException {
    member.start();
  }

  @AfterEach
  void stopMember() {
    member.shutdownNow();
  }

  @Test
  void refusedDefragmentationPrintsOnlyTheRefusal() {
    assertThat(failure("defrag")).endsWith("(" + REFUSAL + ")\n");
  }

  @Test
  void failedPhysicalCompactionHasTakenEffect() {
    assertThat(failure("compaction 5 --physical"))
        .endsWith("see its server log. The compaction has taken effect in the cluster\n");
  }

  @Test
  void corruptMemberWithoutPeersHasARemedy() {
    assertThat(failure("del key")).contains("use another member", "keelson doctor");
  }

  private String failure(String command) {
    String flags = " --dial-timeout=1m --command-timeout=1m --endpoints=127.0.0.1:";
    var run = Run.of(command + flags + member.getPort(), Map.of());
    assertThat(run.exitCode()).isOne();
    return run.said();
  }

  private static final class FailsCompaction extends KVGrpc.KVImplBase {
    @Override
    public void deleteRange(
        DeleteRangeRequest request, StreamObserver<DeleteRangeResponse> response) {
      String message = EtcdError.MEMBER_CORRUPT.message();
      response.onError(Status.UNAVAILABLE.withDescription(message).asException());
    }

    @Override
    public void compact(CompactionRequest request, StreamObserver<CompactionResponse> response) {
      String message = EtcdError.PHYSICAL_COMPACTION_FAILED.message();
      response.onError(Status.UNAVAILABLE.withDescription(message).asException());
    }
  }

  private static final class RefusesDefragmentation extends MaintenanceGrpc.MaintenanceImplBase {
    @Override
    public void defragment(DefragmentRequest request, StreamObserver<DefragmentResponse> response) {
      response.onError(Status.RESOURCE_EXHAUSTED.withDescription(REFUSAL).asException());
    }
  }
}
