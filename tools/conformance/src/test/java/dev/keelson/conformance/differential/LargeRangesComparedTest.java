package dev.keelson.conformance.differential;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.keelson.api.etcdserverpb.CompactionRequest;
import dev.keelson.api.etcdserverpb.DeleteRangeRequest;
import dev.keelson.api.etcdserverpb.DeleteRangeResponse;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.etcdserverpb.RangeResponse;
import dev.keelson.api.etcdserverpb.TxnRequest;
import dev.keelson.api.etcdserverpb.TxnResponse;
import dev.keelson.conformance.EmbeddedMembers;
import dev.keelson.conformance.store.Store;
import dev.keelson.member.testing.External;
import dev.keelson.member.testing.ProcessCluster;
import dev.keelson.member.testing.Program;
import dev.keelson.testing.Seeds;
import dev.keelson.testing.Tier;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Compares counts and pages with etcd's at random revisions. The store is large enough for
 * remembered counts, streamed responses and deletes that spill, and Keelson's member crashes.
 */
@Tag("full")
@Tag("safety")
class LargeRangesComparedTest {
  private static final int KEYS = 12_000;
  private static final int PUTS_PER_TXN = 120;
  private static final int STEPS = Tier.choose(120, 300);

  @TempDir private Path directory;

  static LongStream seeds() {
    return Seeds.of(LargeRangesComparedTest.class, 1);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void countsAndPagesEqualThoseOfEtcd(long seed) {
    External.needsEtcd();
    try (var reference =
            ProcessCluster.start(new Program.Etcd(External.REFERENCE_ETCD), 1, List.of());
        var subject = new EmbeddedMembers(directory).start(1, List.of());
        var etcdStore = Store.connect(reference.endpoints().getFirst());
        var keelsonStore = Store.connect(subject.endpoints().getFirst());
        var etcdSide = new Side(etcdStore);
        var keelsonSide = new Side(keelsonStore)) {
      var random = new Random(seed);
      var stores = new Stores(random, etcdSide, keelsonSide);
      stores.put(0, KEYS);
      for (int step = 1; step <= STEPS; step++) {
        if (step % (STEPS / 3) == STEPS / 6) {
          subject.kill(0);
          subject.restart(0);
          subject.awaitServing();
          keelsonStore.reconnect();
        } else if (step == STEPS * 2 / 3) {
          stores.delete(random.nextInt(1_000), KEYS - 2_000);
          stores.count();
          stores.put(0, KEYS / 2);
        }
        stores.change();
        stores.count();
        if (step % 10 == 0) {
          stores.list();
        }
      }
    }
  }

  private static final class Stores {
    private final Random random;
    private final Side etcd;
    private final Side keelson;
    private long revision;
    private long compacted = 1;

    Stores(Random random, Side etcd, Side keelson) {
      this.random = random;
      this.etcd = etcd;
      this.keelson = keelson;
    }

    void change() {
      switch (random.nextInt(20)) {
        case 0 -> {
          compacted = random.nextLong(compacted, revision) + 1;
          both(new Command.Compact(CompactionRequest.newBuilder().setRevision(compacted).build()));
          put(random.nextInt(KEYS), 1);
        }
        case 1 -> delete(random.nextInt(KEYS), random.nextInt(1_000));
        case 2, 3, 4, 5, 6 -> delete(random.nextInt(KEYS), 1 + random.nextInt(5));
        default -> put(random.nextInt(KEYS), 1 + random.nextInt(200));
      }
    }

    void put(int first, int count) {
      var txn = TxnRequest.newBuilder();
      for (int number = first; number < first + count; number++) {
        var value = ByteString.copyFromUtf8(Long.toString(revision).repeat(random.nextInt(50)));
        txn.addSuccessBuilder().getRequestPutBuilder().setKey(key(number)).setValue(value);
        if (txn.getSuccessCount() == PUTS_PER_TXN || number == first + count - 1) {
          var response = (TxnResponse) both(new Command.Transaction(txn.build()));
          revision = response.getHeader().getRevision();
          txn.clear();
        }
      }
    }

    void delete(int first, int count) {
      var request = DeleteRangeRequest.newBuilder().setKey(key(first));
      var response = both(new Command.Delete(request.setRangeEnd(key(first + count)).build()));
      revision = ((DeleteRangeResponse) response).getHeader().getRevision();
    }

    void count() {
      both(new Command.Range(range().setCountOnly(true).build()));
      both(new Command.Range(range().setLimit(1 + random.nextInt(3)).build()));
    }

    /** Each page is also read by RangeStream, which older versions of etcd lack. */
    void list() {
      var request = range().setLimit(random.nextInt(4) == 0 ? 0 : 300 + random.nextInt(5_000));
      request.setKeysOnly(random.nextInt(4) == 0);
      for (boolean more = true; more; ) {
        var page = (RangeResponse) both(new Command.Range(request.build()));
        var merged = RangeResponse.newBuilder();
        keelson
            .store()
            .rangeStream(request)
            .forEachRemaining(one -> merged.mergeFrom(one.getRangeResponse()));
        assertEqual(new Command.Range(request.build()), page, merged.build());
        more = page.getMore();
        if (more) {
          request.setKey(
              page.getKvsList().getLast().getKey().concat(ByteString.copyFrom(new byte[1])));
          put(random.nextInt(KEYS), 1);
        }
      }
    }

    private RangeRequest.Builder range() {
      int first = random.nextBoolean() ? 0 : random.nextInt(KEYS);
      return RangeRequest.newBuilder()
          .setKey(key(first))
          .setRangeEnd(key(first + 1 + random.nextInt(2 * KEYS)))
          .setRevision(random.nextInt(3) == 0 ? 0 : random.nextLong(compacted, revision + 1));
    }

    /** Returns etcd's response. */
    private Message both(Command.Unary command) {
      var asked = etcd.ask(command);
      Object actual = Side.answer(keelson.ask(command));
      Object expected = Side.answer(asked);
      assertEqual(command, expected, actual);
      assertThat(expected).isInstanceOf(Message.class);
      return (Message) expected;
    }

    /** A failure does not print the responses, which take megabytes. */
    private static void assertEqual(Command command, Object expected, Object actual) {
      var wanted = KnownDifferences.essence(command, expected);
      assertThat(wanted.equals(KnownDifferences.essence(command, actual)))
          .as(() -> "equal responses to " + command)
          .isTrue();
    }

    private static ByteString key(int number) {
      return ByteString.copyFromUtf8("key-%06d".formatted(number));
    }
  }
}
