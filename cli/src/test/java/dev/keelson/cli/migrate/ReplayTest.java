package dev.keelson.cli.migrate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.DeleteRangeRequest;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.RequestOp;
import dev.keelson.api.etcdserverpb.TxnRequest;
import dev.keelson.testing.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Every revision of the source gets the same number at the target, whatever happens on the way. */
@Tag("safety")
class ReplayTest {
  private static final Timing AT_ONCE =
      new Timing() {
        @Override
        public long nanos() {
          return 0;
        }

        @Override
        public void pause(Duration time) {}
      };

  private final FakeCluster source = new FakeCluster();

  private static RequestOp put(String key, String value) {
    return RequestOp.newBuilder()
        .setRequestPut(
            PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setValue(ByteString.copyFromUtf8(value)))
        .build();
  }

  private static RequestOp delete(String key, String end) {
    return RequestOp.newBuilder()
        .setRequestDeleteRange(
            DeleteRangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setRangeEnd(ByteString.copyFromUtf8(end)))
        .build();
  }

  private void write(RequestOp... operations) {
    var _ = source.store.write(TxnRequest.newBuilder().addAllSuccess(List.of(operations)).build());
  }

  /** Writes of all kinds to few keys, so that they meet. */
  private void writeRandomly(Random random, int count) {
    for (int i = 0; i < count; i++) {
      String key = "k" + random.nextInt(8);
      switch (random.nextInt(4)) {
        case 0 -> write(delete(key, ""));
        case 1 -> write(delete("k2", "k5"));
        case 2 -> write(put(key, "v" + i), put("other", "v" + i));
        default -> write(put(key, "v" + i));
      }
    }
  }

  private void replay(FakeCluster target) throws InterruptedException, MigrationException {
    replay(target, target.store.revision());
  }

  private void replay(FakeCluster target, long reached)
      throws InterruptedException, MigrationException {
    var leases = new LeaseCare(source, target, AT_ONCE, new Retries(_ -> {}, AT_ONCE));
    var replay = new Replay(target, leases, new Retries(_ -> {}, AT_ONCE), reached);
    for (Revision revision : source.store.from(reached + 1)) {
      replay.add(revision);
    }
    replay.settle();
    assertThat(replay.reached()).isEqualTo(source.store.revision());
  }

  private void assertCopied(FakeCluster target) {
    assertThat(target.store.from(2)).isEqualTo(source.store.from(2));
  }

  @Test
  void aRestoredStoreBecomesEqual() throws InterruptedException, MigrationException {
    writeRandomly(new Random(1), 50);
    FakeCluster target = source.restored();
    writeRandomly(new Random(2), 500);

    replay(target);

    assertCopied(target);
  }

  /** Each transaction may be lost, or its answer, or change places with others under way. */
  static LongStream seeds() {
    return Seeds.of(ReplayTest.class, 8);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void nothingIsLostOrDoneTwice(long seed) throws InterruptedException, MigrationException {
    var random = new Random(seed);
    writeRandomly(random, 20);
    FakeCluster target = source.restored();
    writeRandomly(random, 400);
    target.takesBatches = seed % 2 == 0;
    target.line = new Unreliable(random);

    replay(target);

    assertCopied(target);
  }

  /** etcd often takes calls in another order. To send all of them again each time took minutes. */
  @Test
  void fewAreSentAgainWhereManyHaveNoEffect() throws InterruptedException, MigrationException {
    FakeCluster target = source.restored();
    for (int i = 0; i < 500; i++) {
      write(put("k" + i, "v"));
    }
    var line = new Unreliable(new Random(1));
    var sent = new AtomicInteger();
    target.takesBatches = false;
    target.line =
        transaction -> {
          sent.incrementAndGet();
          return line.carry(transaction);
        };

    replay(target);

    assertCopied(target);
    assertThat(sent).hasValueLessThan(6 * 500);
  }

  /** Holds transactions back for a while, and carries some of them in another order. */
  private static final class Unreliable implements FakeCluster.Line {
    private final Random random;
    private final List<Runnable> held = new ArrayList<>();

    Unreliable(Random random) {
      this.random = random;
    }

    @Override
    public CompletableFuture<Object> carry(Supplier<Object> transaction) {
      var lost = new CallFailedException(true, "connection reset");
      var answer = new Answer();
      int fate = random.nextInt(20);
      if (fate == 0) {
        return CompletableFuture.failedFuture(lost);
      }
      Runnable run =
          () -> {
            Object response = transaction.get();
            if (fate == 1) {
              answer.completeExceptionally(lost);
            } else {
              answer.complete(response);
            }
          };
      if (fate == 2) {
        held.add(run);
        return answer;
      }
      run.run();
      deliver();
      return answer;
    }

    private void deliver() {
      List<Runnable> late = List.copyOf(held);
      held.clear();
      late.forEach(Runnable::run);
    }

    /** Comes at the latest when somebody waits for it. */
    private final class Answer extends CompletableFuture<Object> {
      @Override
      public Object get() throws InterruptedException, ExecutionException {
        deliver();
        return super.get();
      }
    }
  }

  @Test
  void aClientThatWritesToTheTargetIsNoticed() {
    writeRandomly(new Random(1), 10);
    FakeCluster target = source.restored();
    writeRandomly(new Random(2), 10);
    long reached = target.store.revision();
    long _ = target.put("foreign", "x", 0);

    assertThatThrownBy(() -> replay(target, reached))
        .isInstanceOf(MigrationException.class)
        .hasMessageContaining("a client wrote to it");
  }

  @Test
  void manyKeysOfOneRevisionStayOne() throws InterruptedException, MigrationException {
    var puts = new ArrayList<RequestOp>();
    for (int i = 0; i < 3_000; i++) {
      puts.add(put("many/%04d".formatted(i), "x"));
    }
    write(puts.toArray(RequestOp[]::new));
    write(delete("many/0100", "many/2900"));
    source.leases.put(7L, 60L);
    for (int i = 0; i < 300; i++) {
      long _ = source.put("leased/" + i * 7 % 300, "x", 7);
      long _ = source.put("leased/" + i + "/other", "x", 0);
    }
    source.leases.remove(7L);
    source.store.end(7);
    FakeCluster target = new FakeCluster();

    replay(target);

    assertCopied(target);
    assertThat(target.leases).isEmpty();
  }

  @Test
  void aKeyMayChangeTwiceAtARevision() throws InterruptedException, MigrationException {
    write(put("a", "x"), delete("a", ""), put("b", "x"));
    FakeCluster target = new FakeCluster();

    replay(target);

    assertCopied(target);
  }
}
