package dev.keelson.server.state.apply;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.keelson.api.command.Command;
import dev.keelson.api.command.StateClaim;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.status.EtcdError;
import dev.keelson.machine.testing.ManualWorker;
import dev.keelson.machine.time.SystemClock;
import dev.keelson.raft.Bytes;
import dev.keelson.raft.Entry;
import dev.keelson.raft.EntryType;
import dev.keelson.raft.LogPosition;
import dev.keelson.raft.RaftConfig;
import dev.keelson.server.cluster.Member;
import dev.keelson.server.cluster.MemberTable;
import dev.keelson.server.state.auth.AuthOutcome.TokenEffect;
import dev.keelson.server.state.auth.TokenFollower;
import dev.keelson.storage.mvcc.StateHash;
import dev.keelson.storage.mvcc.engine.EngineException;
import dev.keelson.storage.mvcc.engine.KvEngine;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The apply loop, run round by round on the test's thread. */
class ApplyLoopTest {
  /** The number of reads that succeed before one fails; negative for no failure. */
  private final AtomicLong goodReads = new AtomicLong(-1);

  private final TestStore store = new TestStore(this::failingReads);
  private final LiveStore live =
      new LiveStore(
          store.store,
          MemberRegister.create(
              store.store,
              new MemberTable(
                  7, List.of(new Member(1, "m1", List.of("http://m1"), List.of(), false)))),
          _ -> new ManualWorker(),
          ApplyLoopTest::fail);

  private final FullQuota quota = new FullQuota();
  private final Heard heard = new Heard();
  private final ManualWorker worker = new ManualWorker();
  private final ApplyLoop loop =
      new ApplyLoop(live, quota, heard, new SystemClock(), worker, 100_000_000);

  ApplyLoopTest() {
    loop.start();
  }

  @AfterEach
  void close() {
    loop.close();
    live.close();
  }

  private static void fail(Throwable cause) {
    throw new AssertionError(cause);
  }

  private KvEngine failingReads(KvEngine engine) {
    return (KvEngine)
        Proxy.newProxyInstance(
            KvEngine.class.getClassLoader(),
            new Class<?>[] {KvEngine.class},
            (_, method, arguments) -> {
              if (method.getName().equals("get") && goodReads.getAndDecrement() == 0) {
                throw EngineException.unreadable("Input/output error");
              }
              return method.invoke(engine, arguments);
            });
  }

  private static Entry put(long index, String key) {
    var put =
        PutRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8(key))
            .setValue(ByteString.copyFromUtf8("v"));
    return entry(index, Command.newBuilder().setRequestId(index).setPut(put).build());
  }

  private static Entry entry(long index, Command command) {
    return new Entry(1, index, EntryType.COMMAND, Bytes.wrap(command.toByteArray()));
  }

  private void apply(Entry... entries) {
    loop.submit(List.of(entries));
    worker.run();
  }

  @Test
  @Tag("DK-repair")
  void reopeningTheStoreAfterAFailedReadEndsNoToken() {
    var ended = new ArrayList<TokenEffect>();
    live.auth()
        .listen(
            new TokenFollower() {
              @Override
              public void issued(String user, String token) {}

              @Override
              public void ended(TokenEffect effect) {
                ended.add(effect);
              }
            });
    apply(put(1, "a"));

    live.reopen();

    assertThat(ended).isEmpty();
  }

  @Test
  @Tag("DK-repair")
  void anyFailedReadOfAReopeningOnlyStopsTheLoopUntilTheNextAttempt() {
    heard.survivesReads = true;
    apply(put(1, "a"));
    int failures = 0;
    do {
      goodReads.set(failures);
      loop.switchStore(loop::reopenStore);
      worker.run();
      assertThat(loop.isStopped()).isEqualTo(goodReads.getAndSet(-1) < 0);
      try (var view = live.openView()) {
        assertThat(view.revision()).isEqualTo(2);
      }
    } while (loop.isStopped() && ++failures < 100);

    apply(put(2, "b"));

    assertThat(failures).isBetween(5, 99);
    assertThat(live.current().revision()).isEqualTo(3);
    assertThat(store.engine.openSnapshots()).as("only that of the current state").isEqualTo(1);
  }

  /** On a busy machine each request waited for the time slices of other programs. */
  @Test
  void otherThreadsGoFirstOnlyUnderLoad() {
    apply(put(1, "a"), put(2, "b"), put(3, "c"), put(4, "d"));
    assertThat(worker.gathersLoad()).isTrue();

    apply(put(5, "alone"));
    assertThat(worker.gathersLoad()).isFalse();
  }

  /** The submitter is the replica thread, which sends no heartbeats while it waits. */
  @Test
  @Tag("MEM-apply")
  void everyBatchThatRaftHandsOverDuringALongCommandIsQueuedWithoutWaiting() {
    for (int index = 1; index <= RaftConfig.MAX_APPLY_BATCHES; index++) {
      loop.submit(List.of(put(index, "k")));
    }
    loop.execute(() -> {});

    assertThat(heard.batches).as("rounds that the submitter waited for").isEmpty();
  }

  /** The put was admitted before it was proposed, and the store has grown since. */
  @Test
  @Tag("Q6")
  void aPutThatFindsTheQuotaFullAtApplyIsDoneAndItsClientHearsOfIt() {
    apply(put(1, "fits"));
    quota.full = true;
    apply(put(2, "late"));

    assertThat(heard.results.get(1L)).isInstanceOf(ApplyResult.PutDone.class);
    assertThat(heard.results.get(2L)).isEqualTo(new ApplyResult.Refused(EtcdError.NO_SPACE));
    assertThat(store.get("late")).isPresent();
    assertThat(store.revision()).isEqualTo(3);
    assertThat(quota.alarms).as("raised for this member").isOne();
  }

  /** Each member checks its own quota: what is applied must not depend on it. */
  @Test
  @Tag("Q6")
  void aFullQuotaIsNoMatterOfCommandsForWhichNobodyWaitsHere() {
    heard.awaiting = false;
    quota.full = true;
    apply(put(1, "theirs"));

    assertThat(heard.results).isEmpty();
    assertThat(store.get("theirs")).isPresent();
    assertThat(quota.alarms).isZero();
  }

  /** A command of fifty bytes in the log can change a megabyte in the store. */
  @Test
  @Tag("MEM-bound")
  void commandsShareAWriteOnlyUpToWhatItTakes() {
    var value = ByteString.copyFrom(new byte[1 << 20]);
    var large = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).setValue(value);
    apply(entry(1, Command.newBuilder().setPut(large).build()));
    var again = large.clearValue().setIgnoreValue(true).build();

    apply(
        LongStream.range(2, 42)
            .mapToObj(index -> entry(index, Command.newBuilder().setPut(again).build()))
            .toArray(Entry[]::new));

    assertThat(heard.batches).allMatch(entries -> entries <= 9);
    assertThat(heard.batches.stream().mapToInt(entries -> entries).sum()).isEqualTo(41);
    assertThat(store.get("k").orElseThrow().version()).isEqualTo(41);
  }

  @Test
  @Tag("MEM-bound")
  void whatPutsHaveReplacedCountsUntilItIsAnswered() {
    var value = ByteString.copyFrom(new byte[1 << 20]);
    apply(
        LongStream.range(1, 21)
            .mapToObj(index -> entry(index, put(index, value)))
            .toArray(Entry[]::new));
    heard.batches.clear();

    apply(
        LongStream.range(21, 41)
            .mapToObj(index -> entry(index, put(index - 20, ByteString.EMPTY)))
            .toArray(Entry[]::new));

    assertThat(heard.batches).hasSizeGreaterThan(1).allMatch(entries -> entries <= 9);
  }

  @ParameterizedTest(name = "{0} ns")
  @CsvSource({"0, 1", "1000000, 0"})
  void aBatchIsSlowFromTheGivenTimeOn(long slowNanos, long slow) {
    var now = new AtomicLong();
    var hands = new ManualWorker();
    try (var timed = new ApplyLoop(live, quota, heard, now::incrementAndGet, hands, slowNanos)) {
      timed.start();
      timed.submit(List.of(put(1, "a")));
      hands.run();

      assertThat(timed.measures().slow()).isEqualTo(slow);
    }
  }

  private static Command put(long key, ByteString value) {
    var name = ByteString.copyFromUtf8("k" + key);
    var put = PutRequest.newBuilder().setKey(name).setValue(value).setPrevKv(true);
    return Command.newBuilder().setPut(put).build();
  }

  private static final class FullQuota implements Quota {
    boolean full;
    int alarms;

    @Override
    public boolean admits(long charge) {
      if (!full || charge == 0) {
        return true;
      }
      alarms++;
      return false;
    }

    @Override
    public void whenAlarmStands(Runnable then) {
      throw new AssertionError("the applier does not wait");
    }

    @Override
    public long reportedBytes() {
      return 1;
    }
  }

  private static final class Heard implements ApplyLoop.Listener {
    final Map<Long, ApplyResult> results = new HashMap<>();
    final List<Integer> batches = new ArrayList<>();
    boolean awaiting = true;
    boolean survivesReads;

    @Override
    public boolean survives(EngineException cause) {
      return survivesReads;
    }

    @Override
    public boolean isAwaited(long requestId) {
      return awaiting;
    }

    @Override
    public void leasesChanged(List<LeaseChange> changes) {}

    @Override
    public void completed(long requestId, ApplyResult result) {
      results.put(requestId, result);
    }

    @Override
    public void termBegan(long term) {}

    @Override
    public void applied(LogPosition position, int entries, long bytes) {
      assertThat(entries).isPositive();
      batches.add(entries);
    }

    @Override
    public void stateTaken(long index, Optional<StateHash> hash) {}

    @Override
    public void claimed(StateClaim claim) {}

    @Override
    public void failed(Throwable cause) {
      fail(cause);
    }
  }
}
