package dev.keelson.server.api.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.keelson.api.status.EtcdError;
import dev.keelson.api.v3electionpb.ElectionGrpc;
import dev.keelson.api.v3electionpb.LeaderRequest;
import dev.keelson.api.v3electionpb.LeaderResponse;
import dev.keelson.raft.Bytes;
import dev.keelson.server.api.call.CallScope;
import dev.keelson.server.api.call.LinearizableReads;
import dev.keelson.server.api.call.ManualCall;
import dev.keelson.server.api.call.TestAccess;
import dev.keelson.server.api.port.TestPort;
import dev.keelson.server.cluster.ServerIdentity;
import dev.keelson.server.state.apply.WireBytes;
import dev.keelson.storage.mvcc.Change;
import dev.keelson.storage.mvcc.KeyRange;
import dev.keelson.storage.mvcc.ReadView;
import dev.keelson.storage.mvcc.Revision;
import dev.keelson.storage.mvcc.engine.EngineException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
class ObserveStreamTest {
  private static final Bytes KEY = WireBytes.of(ByteString.copyFromUtf8("e/1"));

  private final MemoryStore store = new MemoryStore();
  private final FakeReplica replica = new FakeReplica(store);
  private Supplier<ReadView> views = store::openView;
  private final ManualCall<LeaderRequest, LeaderResponse> call =
      new ManualCall<>(ElectionGrpc.getObserveMethod(), () -> views.get());
  private final Watch watch = new Watch();

  @AfterEach
  void close() {
    replica.close();
  }

  @Test
  @Tag("MEM-bound")
  void watchedRangeStaysCharged() {
    var observer = observe();
    observer.writable();

    assertThat(observer.stateBytes()).isEqualTo(ObserveStream.STREAM_BYTES + 2L * "e/".length());
  }

  @Test
  @Tag("MEM-bound")
  void endedObserverIsReleasedOnlyWithItsWatch() {
    observe();
    followed();
    call.cancel();
    call.run();

    assertThat(call.account.heldBytes()).isPositive();
    watch.release.run();
    assertThat(call.budget.isUnused()).isTrue();
  }

  @Test
  @Tag("MEM-bound")
  void largeValueWaitsForMemoryAndIsChargedUntilItsTurn() {
    int valueBytes = 1 << 20;
    store.put(KEY, Bytes.wrap(new byte[valueBytes]), 0);
    var other = call.takeResponseMemory();
    observe();
    await()
        .pollInSameThread()
        .until(
            () -> {
              call.run();
              return call.budget.waitingCalls() == 1;
            });
    assertThat(call.account.heldBytes()).isLessThan(valueBytes);

    other.close();
    long queued = 0;
    while (call.sent.isEmpty()) {
      queued = call.account.outputBytes();
      call.tasks.remove().run();
    }
    assertThat(queued).isGreaterThan(valueBytes);
    assertThat(call.account.outputBytes()).isZero();
  }

  @Test
  @Tag("MEM-bound")
  void watchedKeyIsChargedAndDoesNotKeepItsValue() {
    store.put(Bytes.wrap(Arrays.copyOf(KEY.toArray(), 1 << 20), 0, KEY.length()), Bytes.EMPTY, 0);

    var observer = observe();
    followed();

    assertThat(((KeyRange.Single) watch.range).key().backingArray()).isEqualTo(KEY.toArray());
    assertThat(observer.stateBytes())
        .isEqualTo(ObserveStream.STREAM_BYTES + 2L * "e/".length() + 2L * KEY.length());
  }

  private ObserveStream observe() {
    var observer = new CompletableFuture<ObserveStream>();
    var headers =
        new ResponseHeaders(
            new ServerIdentity(TestPort.CLUSTER, FakeReplica.MEMBER),
            replica::status,
            store::revision);
    call.stream(
        LeaderRequest.newBuilder().setName(ByteString.copyFromUtf8("e")).build(),
        sink -> {
          observer.complete(
              new ObserveStream(
                  sink,
                  sink::send,
                  watch,
                  TestAccess.OFF,
                  new LinearizableReads(replica, TestAccess.OFF),
                  headers));
          return observer.join();
        });
    return observer.join();
  }

  private KeyWatch.Listener followed() {
    await()
        .pollInSameThread()
        .until(
            () -> {
              call.run();
              return watch.listener.isPresent();
            });
    var listener = watch.listener.orElseThrow();
    watch.listener = Optional.empty();
    return listener;
  }

  @Test
  @Tag("E7")
  @Tag("MEM-bound")
  void leadersThatComeAndGoAreHeldUpToABoundForAClientThatTakesNone() {
    store.put(KEY, Bytes.EMPTY, 0);
    observe();
    call.setReady(false);
    int looks = 0;
    while (looks < replica.barriers()) {
      looks = replica.barriers();
      followed().changed(List.of(new Change.Delete(new Revision(2, 0), KEY)));
      call.run();
      assertThat(looks).isLessThan(100);
    }
    assertThat(call.sent).isEmpty();

    call.setReady(true);

    assertThat(call.sent).hasSize(looks);
    assertThat(replica.barriers()).as("goes on").isEqualTo(looks + 1);
  }

  @Test
  void aMemberThatHasNoRoomToFollowSaysSo() {
    observe();
    followed().refused("etcdserver: too many requests");
    call.run();

    assertThat(call.status.getCode() + " " + call.status.getDescription())
        .isEqualTo("UNKNOWN etcdserver: too many requests");
  }

  @Test
  void failedReadOfTheLeaderIsUnavailable() {
    views =
        () -> {
          throw EngineException.damaged("block checksum mismatch");
        };
    observe();

    assertEndsAsCorrupt();
  }

  @Test
  void failedReadOfTheHistoryIsUnavailable() {
    observe();
    new HubKeyWatch.Told(followed()).compacted(0);

    assertEndsAsCorrupt();
  }

  private void assertEndsAsCorrupt() {
    await()
        .pollInSameThread()
        .until(
            () -> {
              call.run();
              return String.valueOf(call.status.getDescription()).startsWith("etcdserver");
            });
    call.run();
    assertThat(call.status.getCode() + " " + call.status.getDescription())
        .isEqualTo("UNAVAILABLE " + EtcdError.MEMBER_CORRUPT.message());
  }

  private static final class Watch implements KeyWatch {
    Optional<Listener> listener = Optional.empty();
    Runnable release = () -> {};
    KeyRange range = new KeyRange.Single(KEY);

    @Override
    public Registration follow(CallScope scope, KeyRange range, long fromRevision, Listener told) {
      scope.endThrough(action -> release = action);
      listener = Optional.of(told);
      this.range = range;
      return () -> {};
    }
  }
}
