package dev.keelson.bench;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.ResponseHeader;
import dev.keelson.api.etcdserverpb.TxnRequest;
import dev.keelson.api.etcdserverpb.TxnResponse;
import java.util.ArrayList;
import java.util.HashMap;
import org.junit.jupiter.api.Test;

class FillTest {
  private static final int KEYS = Fill.MANY_KEYS + 1;

  @Test
  void manyKeysAreWrittenByTransactionsWhoseRevisionsTheGuardsLearn() {
    var keys = new KeySpace(KEYS, 32);
    var guarded = new GuardedKeys(KEYS);
    var revisions = new HashMap<Object, Long>();
    long revision = 1;

    for (int lane = 0; lane < 2; lane++) {
      var fill =
          new Fill(plan(), lane, 2, n -> PutRequest.newBuilder().setKey(keys.key(n)), guarded);
      while (!fill.exhausted()) {
        var puts = ((TxnRequest) fill.next(lane).message()).getSuccessList();
        assertThat(puts).hasSizeBetween(1, 128);
        var header = ResponseHeader.newBuilder().setRevision(++revision).build();
        puts.forEach(put -> revisions.put(put.getRequestPut().getKey(), header.getRevision()));
        var _ = fill.judge(lane, TxnResponse.newBuilder().setHeader(header).build());
      }
    }

    assertThat(revisions).hasSize(KEYS);
    for (int number = 0; number < KEYS; number += 97) {
      var key = keys.key(number);
      var guard = ((TxnRequest) guarded.put(number, key, key).message()).getCompare(0);
      assertThat(guard.getModRevision()).isEqualTo(revisions.get(key));
    }
  }

  @Test
  void fewTransactionsAreUnderWayAtOnce() {
    var fill = new Fill(plan(), 0, 1, _ -> PutRequest.newBuilder(), new GuardedKeys(KEYS));
    for (int client = 0; client < Fill.MOST_TXNS; client++) {
      assertThat(fill.exhausted()).isFalse();
      var _ = fill.next(client);
    }
    assertThat(fill.exhausted()).isTrue();

    var _ = fill.judge(0, TxnResponse.getDefaultInstance());

    assertThat(fill.exhausted()).isFalse();
  }

  private static LoadPlan plan() {
    var plans = new ArrayList<LoadPlan>();
    Main.commandLine(new BenchCommand((plan, _) -> plans.add(plan) ? 0 : 1))
        .execute("txn", "--keys", Integer.toString(KEYS));
    return plans.getFirst();
  }
}
