package dev.keelson.server.state.apply;

import static dev.keelson.server.state.apply.TestStore.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.api.etcdserverpb.Compare;
import dev.keelson.api.status.EtcdError;
import dev.keelson.raft.Bytes;
import dev.keelson.storage.mvcc.KeyRange;
import dev.keelson.storage.mvcc.KeyValue;
import dev.keelson.storage.mvcc.RangeOutcome;
import dev.keelson.storage.mvcc.RangeQuery;
import dev.keelson.storage.mvcc.ReadMemory;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CompareEvaluatorTest {
  private static final Compare ALWAYS =
      Compare.newBuilder()
          .setKey(bytes("a"))
          .setRangeEnd(bytes("z"))
          .setTarget(Compare.CompareTarget.VERSION)
          .setResult(Compare.CompareResult.GREATER)
          .build();

  @Test
  void manyRangesOfManyKeysAreRefusedTogether() {
    var compares = new CompareEvaluator(new Crowd(4_000_000));

    assertThat(compares.allHold(List.of(ALWAYS, ALWAYS))).isTrue();
    assertThat(compares.refusal()).isEmpty();

    assertThat(compares.allHold(List.of(ALWAYS))).isFalse();
    assertThat(compares.refusal()).contains(EtcdError.REQUEST_TOO_LARGE);
  }

  /** This many equal keys. */
  private record Crowd(int size) implements KvReader {
    private static final KeyValue KV = new KeyValue(Bytes.EMPTY, 1, 1, 1, Bytes.EMPTY, 0);

    @Override
    public void walk(KeyRange range, boolean withValues, Predicate<KeyValue> goOn) {
      var _ = IntStream.range(0, size).allMatch(_ -> goOn.test(KV));
    }

    @Override
    public long revision() {
      return 1;
    }

    @Override
    public long compactRevision() {
      return -1;
    }

    @Override
    public Optional<KeyValue> get(Bytes key) {
      return Optional.of(KV);
    }

    @Override
    public RangeOutcome range(RangeQuery query, ReadMemory memory) {
      throw new UnsupportedOperationException("compares walk");
    }
  }
}
