package dev.keelson.server.api.call;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.etcdserverpb.RangeResponse;
import dev.keelson.api.etcdserverpb.WatchGrpc;
import dev.keelson.api.etcdserverpb.WatchRequest;
import dev.keelson.api.status.EtcdError;
import dev.keelson.server.api.service.MemoryStore;
import dev.keelson.storage.mvcc.engine.EngineException;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import org.junit.jupiter.api.Test;

/** A response may read its values, and find a corrupt block, only while it is encoded. */
class CorruptResponseTest {
  @Test
  void unaryCallNamesTheCause() {
    var call = corrupt(KVGrpc.getRangeMethod());

    call.unary(
        RangeRequest.getDefaultInstance(),
        (_, _, answer) -> answer.success(RangeResponse.getDefaultInstance()));

    assertNamesTheCause(call, Status.Code.UNAVAILABLE);
  }

  @Test
  void streamNamesTheCause() {
    var call = corrupt(WatchGrpc.getWatchMethod());

    call.stream(
        WatchRequest.getDefaultInstance(), new StreamCalls().handler(StreamCalls.Manner.ECHO));

    assertNamesTheCause(call, Status.Code.INTERNAL);
  }

  private static <Q, R> ManualCall<Q, R> corrupt(MethodDescriptor<Q, R> method) {
    var call = new ManualCall<>(method, new MemoryStore()::openView);
    call.beforeSend =
        () -> {
          throw EngineException.damaged("block checksum mismatch");
        };
    return call;
  }

  private static void assertNamesTheCause(ManualCall<?, ?> call, Status.Code code) {
    call.run();
    assertThat(call.status.getCode()).isEqualTo(code);
    assertThat(call.status.getDescription()).isEqualTo(EtcdError.MEMBER_CORRUPT.message());
  }
}
