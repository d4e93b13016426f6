package dev.keelson.server.api.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.keelson.api.status.EtcdError;
import dev.keelson.api.status.StatusCode;
import dev.keelson.api.v3electionpb.LeaderRequest;
import dev.keelson.api.v3electionpb.LeaderResponse;
import dev.keelson.raft.Bytes;
import dev.keelson.server.api.call.CallContext.Extent;
import dev.keelson.server.api.call.Credentials;
import dev.keelson.server.api.call.LinearizableReads;
import dev.keelson.server.api.call.StreamSink;
import dev.keelson.server.api.call.TestAccess;
import dev.keelson.server.api.port.TestPort;
import dev.keelson.server.cluster.ServerIdentity;
import dev.keelson.server.state.apply.WireBytes;
import dev.keelson.storage.mvcc.Change;
import dev.keelson.storage.mvcc.KeyRange;
import dev.keelson.storage.mvcc.ReadView;
import dev.keelson.storage.mvcc.Revision;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
class ObserveStreamTest {
  private static final Bytes KEY = WireBytes.of(ByteString.copyFromUtf8("e/1"));

  private final MemoryStore store = new MemoryStore();
  private final FakeReplica replica = new FakeReplica(store);
  private final Sink sink = new Sink(store);
  private final Watch watch = new Watch();
  private final ObserveStream observer =
      new ObserveStream(
          sink,
          sink::send,
          watch,
          TestAccess.OFF,
          new LinearizableReads(replica, TestAccess.OFF),
          new ResponseHeaders(
              new ServerIdentity(TestPort.CLUSTER, FakeReplica.MEMBER),
              replica::status,
              store::revision));

  @AfterEach
  void close() {
    replica.close();
  }

  @Test
  @Tag("MEM-bound")
  void watchedRangeStaysCharged() {
    observe();
    observer.writable();

    assertThat(sink.held).isEqualTo(2L * "e/".length());
  }

  @Test
  @Tag("MEM-bound")
  void endedObserverIsReleasedOnlyWithItsWatch() {
    var released = new AtomicBoolean();
    observer.ended();

    observer.whenReleased(() -> released.set(true));

    assertThat(released).isFalse();
    watch.release.run();
    assertThat(released).isTrue();
  }

  @Test
  @Tag("MEM-bound")
  void largeValueWaitsForMemoryAndIsChargedUntilItsTurn() {
    int valueBytes = 1 << 20;
    store.put(KEY, Bytes.wrap(new byte[valueBytes]), 0);
    sink.refusals = 2;
    sink.writable = true;

    observe();
    followed();

    assertThat(sink.refusals).isNegative();
    assertThat(sink.sent).hasSize(1);
    assertThat(sink.heldResponses.getFirst()).isGreaterThan(valueBytes);
    assertThat(sink.heldResponses.getLast()).isZero();
  }

  @Test
  @Tag("MEM-bound")
  void watchedKeyIsChargedAndDoesNotKeepItsValue() {
    store.put(Bytes.wrap(Arrays.copyOf(KEY.toArray(), 1 << 20), 0, KEY.length()), Bytes.EMPTY, 0);
    sink.writable = true;

    observe();
    followed();

    assertThat(((KeyRange.Single) watch.range).key().backingArray()).isEqualTo(KEY.toArray());
    assertThat(sink.held).isEqualTo(2L * "e/".length() + KEY.length());
  }

  private void observe() {
    observer.message(LeaderRequest.newBuilder().setName(ByteString.copyFromUtf8("e")).build());
  }

  private KeyWatch.Listener followed() {
    await()
        .pollInSameThread()
        .until(
            () -> {
              sink.run();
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
    int looks = 0;
    while (looks < replica.barriers()) {
      looks = replica.barriers();
      followed().changed(List.of(new Change.Delete(new Revision(2, 0), KEY)));
      sink.run();
      assertThat(looks).isLessThan(100);
    }
    assertThat(sink.sent).isEmpty();

    sink.writable = true;
    observer.writable();

    assertThat(sink.sent).hasSize(looks);
    assertThat(replica.barriers()).as("goes on").isEqualTo(looks + 1);
  }

  @Test
  void aMemberThatHasNoRoomToFollowSaysSo() {
    observe();
    followed().refused("etcdserver: too many requests");
    sink.run();

    assertThat(sink.failure).isEqualTo("UNKNOWN etcdserver: too many requests");
  }

  private static final class Watch implements KeyWatch {
    Optional<Listener> listener = Optional.empty();
    Runnable release = () -> {};
    KeyRange range = new KeyRange.Single(KEY);

    @Override
    public Registration follow(KeyRange range, long fromRevision, Listener told) {
      listener = Optional.of(told);
      this.range = range;
      return () -> {};
    }

    @Override
    public void whenReleased(Runnable action) {
      release = action;
    }
  }

  private static final class Sink implements StreamSink<LeaderResponse> {
    final ConcurrentLinkedQueue<Runnable> work = new ConcurrentLinkedQueue<>();
    final List<LeaderResponse> sent = new ArrayList<>();
    String failure = "";
    boolean writable;
    long held;
    int refusals;
    final List<Long> heldResponses = new ArrayList<>();
    private final MemoryStore store;

    Sink(MemoryStore store) {
      this.store = store;
    }

    void run() {
      for (var next = work.poll(); next != null; next = work.poll()) {
        next.run();
      }
    }

    @Override
    public boolean isWritable() {
      return writable;
    }

    @Override
    public void send(LeaderResponse message) {
      sent.add(message);
    }

    @Override
    public void hold(long bytes) {
      held = bytes;
    }

    @Override
    public void holdResponses(long bytes) {
      heldResponses.add(bytes);
    }

    @Override
    public boolean hasResponseMemory() {
      return refusals-- <= 0;
    }

    @Override
    public void requestMore(int count) {}

    @Override
    public void complete() {}

    @Override
    public void fail(StatusCode code, String message) {
      failure = code + " " + message;
    }

    @Override
    public void execute(Runnable next) {
      work.add(next);
    }

    @Override
    public void executeAfter(long millis, Runnable next) {
      work.add(next);
    }

    @Override
    public <T> void read(
        Extent extent, Function<ReadView, T> read, Consumer<T> then, Consumer<EtcdError> failed) {
      try (var view = store.openView()) {
        var found = read.apply(view);
        work.add(() -> then.accept(found));
      }
    }

    @Override
    public Credentials credentials() {
      return Credentials.NONE;
    }
  }
}
