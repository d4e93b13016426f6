package dev.keelson.client.cache;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.etcdserverpb.RangeResponse;
import dev.keelson.api.etcdserverpb.ResponseHeader;
import dev.keelson.api.etcdserverpb.WatchGrpc;
import dev.keelson.api.etcdserverpb.WatchRequest;
import dev.keelson.api.etcdserverpb.WatchResponse;
import dev.keelson.api.mvccpb.KeyValue;
import dev.keelson.api.status.EtcdError;
import dev.keelson.api.status.StatusCode;
import dev.keelson.client.Bytes;
import dev.keelson.client.ClientObserver;
import dev.keelson.client.Codec;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.KeyRange;
import dev.keelson.client.ScriptedMember;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A cache of a store whose history is compacted and that is overloaded. */
@Timeout(120)
class FailingStoreTest {
  private final AtomicInteger overloads = new AtomicInteger();
  private final AtomicInteger watches = new AtomicInteger();
  private volatile boolean overloaded;
  private volatile long revision = 7;
  private ScriptedMember member;
  private KeelsonClient client;

  @BeforeEach
  void open() {
    member = new ScriptedMember(new Keys(), new Watching());
    client =
        KeelsonClient.builder()
            .endpoints(member.endpoint())
            .callTimeout(ofSeconds(3))
            .observer(observer())
            .build();
  }

  @AfterEach
  void close() {
    client.close();
    member.close();
  }

  /** Lets the store recover after a call has failed. */
  private ClientObserver observer() {
    return new ClientObserver() {
      @Override
      public Observation callStarted(String method) {
        return report -> {
          if (report.code() != StatusCode.OK && overloaded) {
            overloads.incrementAndGet();
            overloaded = false;
          }
        };
      }
    };
  }

  /** One key, put at the revision. */
  private final class Keys extends KVGrpc.KVImplBase {
    @Override
    public void range(RangeRequest request, StreamObserver<RangeResponse> to) {
      if (overloaded) {
        to.onError(ScriptedMember.failure(EtcdError.REQUEST_TOO_MANY_REQUESTS));
        return;
      }
      var key = KeyValue.newBuilder().setKey(Bytes.of("a").toByteString());
      var value = Bytes.of("at " + revision).toByteString();
      to.onNext(
          RangeResponse.newBuilder()
              .setHeader(ResponseHeader.newBuilder().setRevision(revision))
              .addKvs(key.setValue(value).setModRevision(revision))
              .build());
      to.onCompleted();
    }
  }

  /** The first watch needs compacted history. */
  private final class Watching extends WatchGrpc.WatchImplBase {
    @Override
    public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> to) {
      return new StreamObserver<>() {
        @Override
        public void onNext(WatchRequest request) {
          if (request.hasCreateRequest()) {
            created(to);
          }
        }

        @Override
        public void onError(Throwable cause) {}

        @Override
        public void onCompleted() {}
      };
    }

    private void created(StreamObserver<WatchResponse> to) {
      int id = watches.getAndIncrement();
      to.onNext(WatchResponse.newBuilder().setWatchId(id).setCreated(true).build());
      if (id == 0) {
        revision = 9;
        overloaded = true;
        to.onNext(
            WatchResponse.newBuilder()
                .setWatchId(id)
                .setCanceled(true)
                .setCompactRevision(9)
                .build());
      }
    }
  }

  @Test
  void itIsListedAgainWhenTheStoreHasTimeForIt() {
    try (var cache = Cache.of(client, KeyRange.single("a"), Codec.UTF8).start()) {
      await().atMost(ofSeconds(60)).until(() -> watches.get() == 2 && cache.isFollowing());

      assertThat(cache.get("a")).contains("at 9");

      assertThat(overloads).hasValue(1);

      client.close();

      await().atMost(ofSeconds(60)).until(() -> !cache.isFollowing());
    }
  }
}
