package dev.keelson.bench.suite;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.CompactionRequest;
import dev.keelson.api.etcdserverpb.Compare;
import dev.keelson.api.etcdserverpb.DeleteRangeRequest;
import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.etcdserverpb.RangeResponse;
import dev.keelson.api.etcdserverpb.RangeStreamResponse;
import dev.keelson.api.etcdserverpb.RequestOp;
import dev.keelson.api.etcdserverpb.TxnRequest;
import dev.keelson.api.etcdserverpb.TxnResponse;
import dev.keelson.api.etcdserverpb.WatchCreateRequest;
import dev.keelson.api.etcdserverpb.WatchGrpc;
import dev.keelson.api.etcdserverpb.WatchRequest;
import dev.keelson.api.etcdserverpb.WatchResponse;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.Spliterators;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * The requests of API servers for their pods, one server for each member. Every method checks the
 * responses, and throws an unchecked exception if one is wrong or a call fails.
 */
final class Pods {
  static final int PUTS_PER_TXN = 50;

  /** As a limit of a value's size, this shortens no value. */
  static final int WHOLE = Integer.MAX_VALUE;

  private static final String PREFIX = "/registry/pods/";
  private static final int NAMESPACES = 300;
  private static final int DISTINCT_VALUES = 1_024;
  private static final int TIMEOUT_MINUTES = 10;

  private final List<? extends Channel> members;
  private final List<ByteString> values;
  private final AtomicLongArray revisions;
  private final AtomicIntegerArray names;
  private final AtomicInteger unusedName;
  private final AtomicLong newest = new AtomicLong();

  Pods(List<? extends Channel> members, int count, int valueBytes, Random random) {
    this.members = members;
    this.revisions = new AtomicLongArray(count);
    this.names = new AtomicIntegerArray(IntStream.range(0, count).toArray());
    this.unusedName = new AtomicInteger(count);
    this.values = Stream.generate(() -> value(valueBytes, random)).limit(DISTINCT_VALUES).toList();
  }

  /** Like managed fields. LZ4 reduces it to 57%, and a real pod to 37%. */
  private static ByteString value(int bytes, Random random) {
    var text = new StringBuilder();
    while (text.length() < bytes) {
      text.append("\"f:field").append(random.nextInt(40)).append("\":{\"uid\":\"");
      text.append(Long.toHexString(random.nextLong() >>> 1)).append("\"},");
    }
    return ByteString.copyFromUtf8(text.toString());
  }

  private static String namespace(int number) {
    return String.format(Locale.ROOT, "%steam-%03d/", PREFIX, number % NAMESPACES);
  }

  private ByteString key(int pod) {
    int name = names.get(pod);
    return ByteString.copyFromUtf8(
        String.format(Locale.ROOT, "%sweb-7d9f8c6b5-%07d", namespace(name), name));
  }

  private static RangeRequest.Builder under(String prefix) {
    return RangeRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8(prefix))
        .setRangeEnd(ByteString.copyFromUtf8(prefix + "~"));
  }

  private KVGrpc.KVBlockingStub kv(int server) {
    return kv(members.get(server % members.size()));
  }

  private static KVGrpc.KVBlockingStub kv(Channel member) {
    return KVGrpc.newBlockingStub(member).withDeadlineAfter(TIMEOUT_MINUTES, TimeUnit.MINUTES);
  }

  private RequestOp put(int pod, int maxBytes) {
    var value = values.get(ThreadLocalRandom.current().nextInt(DISTINCT_VALUES));
    return RequestOp.newBuilder()
        .setRequestPut(
            PutRequest.newBuilder()
                .setKey(key(pod))
                .setValue(value.substring(0, Math.min(maxBytes, value.size()))))
        .build();
  }

  void create(int server, List<Integer> pods) {
    var puts = pods.stream().map(pod -> put(pod, WHOLE)).toList();
    var txn = TxnRequest.newBuilder().addAllSuccess(puts);
    written(pods, kv(server).txn(txn.build()));
  }

  /** Deletes a pod and creates it again. */
  void replace(int server, int pod) {
    var _ = kv(server).deleteRange(DeleteRangeRequest.newBuilder().setKey(key(pod)).build());
    create(server, List.of(pod));
  }

  void update(int server, int pod) {
    update(server, pod, WHOLE, false);
  }

  /**
   * Compares the pod's revision, and would read the pod after a conflict.
   *
   * @param rename whether to delete the pod, and create one with a new name in its place
   */
  void update(int server, int pod, int maxBytes, boolean rename) {
    var unchanged =
        Compare.newBuilder()
            .setKey(key(pod))
            .setTarget(Compare.CompareTarget.MOD)
            .setModRevision(revisions.get(pod));
    var get = RequestOp.newBuilder().setRequestRange(RangeRequest.newBuilder().setKey(key(pod)));
    var txn = TxnRequest.newBuilder().addCompare(unchanged).addFailure(get);
    if (rename) {
      txn.addSuccessBuilder().getRequestDeleteRangeBuilder().setKey(key(pod));
      names.set(pod, unusedName.getAndIncrement());
    }
    txn.addSuccess(put(pod, maxBytes));
    written(List.of(pod), kv(server).txn(txn.build()));
  }

  private void written(List<Integer> pods, TxnResponse response) {
    if (!response.getSucceeded()) {
      throw new IllegalStateException("an update of pod " + pods.getFirst() + " had a conflict");
    }
    long revision = response.getHeader().getRevision();
    pods.forEach(pod -> revisions.set(pod, revision));
    newest.accumulateAndGet(revision, Math::max);
  }

  /** Watches all pods on a member, with their previous values, until this many have changed. */
  CompletableFuture<Void> watch(int server, int events) {
    var done = new CompletableFuture<Void>();
    var requests = WatchGrpc.newStub(members.get(server)).watch(new EventCounter(events, done));
    var range = under(PREFIX);
    requests.onNext(
        WatchRequest.newBuilder()
            .setCreateRequest(
                WatchCreateRequest.newBuilder()
                    .setKey(range.getKey())
                    .setRangeEnd(range.getRangeEnd())
                    .setStartRevision(newest.get() + 1)
                    .setPrevKv(true))
            .build());
    return done.thenRun(() -> requests.onError(Status.CANCELLED.asException()));
  }

  static void awaitEvents(CompletableFuture<Void> watch) throws SuiteException {
    ProductionLoad.await("watch", watch.orTimeout(TIMEOUT_MINUTES, TimeUnit.MINUTES));
  }

  private static final class EventCounter implements StreamObserver<WatchResponse> {
    private final CompletableFuture<Void> done;
    private int missing;

    EventCounter(int events, CompletableFuture<Void> done) {
      this.missing = events;
      this.done = done;
    }

    @Override
    public void onNext(WatchResponse response) {
      missing -= response.getEventsCount();
      if (missing <= 0) {
        done.complete(null);
      }
    }

    @Override
    public void onError(Throwable cause) {
      done.completeExceptionally(cause);
    }

    @Override
    public void onCompleted() {
      onError(new IllegalStateException("a watch ended before its last event"));
    }
  }

  /**
   * Lists all pods. An update follows the first page, so that later pages read a past revision.
   *
   * @param limit 0 for one page
   */
  void list(int server, int limit, boolean streamed) {
    var request = under(PREFIX).setLimit(limit);
    long listed = 0;
    for (boolean more = true; more; ) {
      var page = RangeResponse.getDefaultInstance();
      for (var chunks = chunks(server, request.build(), streamed); chunks.hasNext(); ) {
        page = chunks.next();
        listed += page.getKvsCount();
        if (page.getKvsCount() > 0) {
          request.setKey(
              page.getKvsList().getLast().getKey().concat(ByteString.copyFrom(new byte[1])));
        }
      }
      more = page.getMore();
      if (request.getRevision() == 0) {
        request.setRevision(page.getHeader().getRevision());
        update(server, 0);
      }
    }
    expect("listed pods", listed, revisions.length());
  }

  private Iterator<RangeResponse> chunks(int server, RangeRequest request, boolean streamed) {
    if (!streamed) {
      return List.of(kv(server).range(request)).iterator();
    }
    var messages = Spliterators.spliteratorUnknownSize(kv(server).rangeStream(request), 0);
    return StreamSupport.stream(messages, false)
        .map(RangeStreamResponse::getRangeResponse)
        .iterator();
  }

  void listKeys(int server) {
    var keys = kv(server).range(under(PREFIX).setKeysOnly(true).build());
    expect("listed keys", keys.getKvsCount(), revisions.length());
  }

  void count(int server) {
    count(members.get(server % members.size()));
  }

  void count(Channel member) {
    var count = kv(member).range(under(PREFIX).setCountOnly(true).build());
    expect("counted pods", count.getCount(), revisions.length());
  }

  /** Returns when the member has removed all replaced versions. */
  void compact() {
    compact(revision(), true);
  }

  void compact(long revision, boolean physical) {
    var request = CompactionRequest.newBuilder().setRevision(revision).setPhysical(physical);
    var _ = kv(0).compact(request.build());
  }

  /** The revision of the newest acknowledged write. */
  long revision() {
    return newest.get();
  }

  private static void expect(String what, long actual, long expected) {
    if (actual != expected) {
      throw new IllegalStateException("%s: %d instead of %d".formatted(what, actual, expected));
    }
  }
}
