package dev.keelson.bench;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.Compare;
import dev.keelson.api.etcdserverpb.DeleteRangeResponse;
import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.LeaseGrantRequest;
import dev.keelson.api.etcdserverpb.LeaseGrantResponse;
import dev.keelson.api.etcdserverpb.LeaseGrpc;
import dev.keelson.api.etcdserverpb.MaintenanceGrpc;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.PutResponse;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.etcdserverpb.RangeResponse;
import dev.keelson.api.etcdserverpb.RangeStreamResponse;
import dev.keelson.api.etcdserverpb.RequestOp;
import dev.keelson.api.etcdserverpb.ResponseHeader;
import dev.keelson.api.etcdserverpb.ResponseOp;
import dev.keelson.api.etcdserverpb.StatusRequest;
import dev.keelson.api.etcdserverpb.StatusResponse;
import dev.keelson.api.etcdserverpb.TxnRequest;
import dev.keelson.api.etcdserverpb.TxnResponse;
import dev.keelson.api.etcdserverpb.WatchGrpc;
import dev.keelson.api.etcdserverpb.WatchRequest;
import dev.keelson.api.etcdserverpb.WatchResponse;
import dev.keelson.api.mvccpb.Event;
import dev.keelson.api.mvccpb.KeyValue;
import dev.keelson.tls.CertificateFiles;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import javax.net.ssl.SSLException;

/**
 * A cluster of one member on loopback that keeps keys in a map. Each request can be treated
 * specially by its number, counted from one over puts, ranges and transactions.
 */
final class FakeEtcd implements AutoCloseable {
  /** What happens to a request. */
  sealed interface Treatment {
    record Answer() implements Treatment {}

    record AnswerAfter(long millis) implements Treatment {}

    record Refuse(Status status) implements Treatment {}

    record Swallow() implements Treatment {}

    record Die() implements Treatment {}
  }

  private static final long MEMBER_ID = 7;

  private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
  private final Map<ByteString, KeyValue> store = new ConcurrentHashMap<>();
  private final List<Watcher> watchers = new CopyOnWriteArrayList<>();
  private final List<Watcher> created = new CopyOnWriteArrayList<>();
  private final Server server;
  private final long leader;
  private final LongFunction<Treatment> treatments;
  private final AtomicLong requests = new AtomicLong();
  private final AtomicLong serializable = new AtomicLong();
  private long revision = 1;

  private FakeEtcd(boolean leads, LongFunction<Treatment> treatments, Optional<SslContext> tls) {
    this.leader = leads ? MEMBER_ID : MEMBER_ID + 1;
    this.treatments = treatments;
    var loopback = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    var builder = NettyServerBuilder.forAddress(loopback);
    tls.ifPresent(builder::sslContext);
    try {
      server =
          builder
              .executor(thread)
              .addService(new Kv())
              .addService(new Watch())
              .addService(new Leases())
              .addService(new Maintenance())
              .build()
              .start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static FakeEtcd start() {
    return start(_ -> new Treatment.Answer());
  }

  static FakeEtcd start(LongFunction<Treatment> treatments) {
    return new FakeEtcd(true, treatments, Optional.empty());
  }

  /** Speaks TLS, with clients that have a certificate. */
  static FakeEtcd secured(CertificateFiles own, Path authority) {
    try {
      var context =
          GrpcSslContexts.forServer(own.certificate().toFile(), own.key().toFile())
              .trustManager(authority.toFile())
              .clientAuth(ClientAuth.REQUIRE)
              .build();
      return new FakeEtcd(true, _ -> new Treatment.Answer(), Optional.of(context));
    } catch (SSLException e) {
      throw new UncheckedIOException(e);
    }
  }

  static FakeEtcd follower() {
    return new FakeEtcd(false, _ -> new Treatment.Answer(), Optional.empty());
  }

  String endpoint() {
    return "127.0.0.1:" + server.getPort();
  }

  /** The number of puts, ranges and transactions received, answered or not. */
  long requests() {
    return requests.get();
  }

  /** The number of keys of each lease. */
  Map<Long, Long> keysByLease() {
    return store.values().stream()
        .collect(Collectors.groupingBy(KeyValue::getLease, Collectors.counting()));
  }

  long serializableReads() {
    return serializable.get();
  }

  /** The number of watchers ever created for each key. */
  Map<ByteString, Long> watchersByKey() {
    return created.stream()
        .collect(Collectors.groupingBy(watcher -> watcher.key, Collectors.counting()));
  }

  /** The number of streams that ever had a watcher. */
  long watchStreams() {
    return created.stream().map(watcher -> watcher.observer).distinct().count();
  }

  @Override
  public void close() {
    server.shutdownNow();
    thread.shutdownNow();
  }

  @FunctionalInterface
  private interface Answer<T> {
    T answer();
  }

  // The executor's single thread runs all of this.
  private <T> void treat(StreamObserver<T> observer, Answer<T> answer) {
    switch (treatments.apply(requests.incrementAndGet())) {
      case Treatment.Answer() -> answer(observer, answer);
      case Treatment.AnswerAfter(long millis) -> {
        var _ = thread.schedule(() -> answer(observer, answer), millis, TimeUnit.MILLISECONDS);
      }
      case Treatment.Refuse(var status) -> observer.onError(status.asRuntimeException());
      case Treatment.Swallow() -> {}
      case Treatment.Die() -> server.shutdownNow();
    }
  }

  private static <T> void answer(StreamObserver<T> observer, Answer<T> answer) {
    observer.onNext(answer.answer());
    observer.onCompleted();
  }

  private ResponseHeader header() {
    return ResponseHeader.newBuilder().setMemberId(MEMBER_ID).setRevision(revision).build();
  }

  private PutResponse put(PutRequest request) {
    revision++;
    var kv =
        KeyValue.newBuilder()
            .setKey(request.getKey())
            .setValue(request.getValue())
            .setModRevision(revision)
            .setLease(request.getLease())
            .build();
    store.put(request.getKey(), kv);
    watchers.stream()
        .filter(watcher -> watcher.covers(kv.getKey()))
        .forEach(watcher -> watcher.tell(kv));
    return PutResponse.newBuilder().setHeader(header()).build();
  }

  private RangeResponse range(RangeRequest request) {
    if (request.getSerializable()) {
      serializable.incrementAndGet();
    }
    var response = RangeResponse.newBuilder().setHeader(header());
    var order = ByteString.unsignedLexicographicalComparator();
    store.forEach(
        (key, kv) -> {
          boolean wanted =
              request.getRangeEnd().isEmpty()
                  ? key.equals(request.getKey())
                  : order.compare(key, request.getKey()) >= 0
                      && order.compare(key, request.getRangeEnd()) < 0;
          if (wanted) {
            response.addKvs(kv);
          }
        });
    return response.setCount(response.getKvsCount()).build();
  }

  private ResponseOp answer(RequestOp operation) {
    var response = ResponseOp.newBuilder();
    return switch (operation.getRequestCase()) {
      case REQUEST_PUT -> response.setResponsePut(put(operation.getRequestPut())).build();
      case REQUEST_RANGE -> response.setResponseRange(range(operation.getRequestRange())).build();
      case REQUEST_DELETE_RANGE -> {
        revision++;
        boolean existed = store.remove(operation.getRequestDeleteRange().getKey()) != null;
        var deleted = DeleteRangeResponse.newBuilder().setDeleted(existed ? 1 : 0);
        yield response.setResponseDeleteRange(deleted).build();
      }
      case REQUEST_TXN, REQUEST_NOT_SET -> throw new IllegalArgumentException("not needed here");
    };
  }

  private TxnResponse txn(TxnRequest request) {
    var guard =
        request.getCompareCount() == 0 ? Compare.getDefaultInstance() : request.getCompare(0);
    var found = store.getOrDefault(guard.getKey(), KeyValue.getDefaultInstance());
    boolean holds = found.getModRevision() == guard.getModRevision();
    var operations = holds ? request.getSuccessList() : request.getFailureList();
    var responses = operations.stream().map(this::answer).toList(); // before the revision is told
    return TxnResponse.newBuilder()
        .setSucceeded(holds)
        .addAllResponses(responses)
        .setHeader(header())
        .build();
  }

  private final class Kv extends KVGrpc.KVImplBase {
    @Override
    public void put(PutRequest request, StreamObserver<PutResponse> observer) {
      treat(observer, () -> FakeEtcd.this.put(request));
    }

    @Override
    public void range(RangeRequest request, StreamObserver<RangeResponse> observer) {
      treat(observer, () -> FakeEtcd.this.range(request));
    }

    @Override
    public void rangeStream(RangeRequest request, StreamObserver<RangeStreamResponse> observer) {
      for (var kv : FakeEtcd.this.range(request).getKvsList()) {
        var part = RangeResponse.newBuilder().addKvs(kv);
        observer.onNext(RangeStreamResponse.newBuilder().setRangeResponse(part).build());
      }
      observer.onCompleted();
    }

    @Override
    public void txn(TxnRequest request, StreamObserver<TxnResponse> observer) {
      treat(observer, () -> FakeEtcd.this.txn(request));
    }
  }

  private final class Leases extends LeaseGrpc.LeaseImplBase {
    @Override
    public void leaseGrant(LeaseGrantRequest request, StreamObserver<LeaseGrantResponse> observer) {
      treat(
          observer,
          () ->
              LeaseGrantResponse.newBuilder()
                  .setID(request.getID() == 0 ? 1 : request.getID())
                  .setTTL(request.getTTL())
                  .build());
    }
  }

  private record Watcher(ByteString key, ByteString end, StreamObserver<WatchResponse> observer) {
    boolean covers(ByteString written) {
      var order = ByteString.unsignedLexicographicalComparator();
      return end.isEmpty()
          ? key.equals(written)
          : order.compare(key, written) <= 0 && order.compare(written, end) < 0;
    }

    void tell(KeyValue kv) {
      observer.onNext(
          WatchResponse.newBuilder().addEvents(Event.newBuilder().setKv(kv).build()).build());
    }
  }

  private final class Watch extends WatchGrpc.WatchImplBase {
    @Override
    public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> observer) {
      ((ServerCallStreamObserver<WatchResponse>) observer)
          .setOnCancelHandler(() -> watchers.removeIf(w -> w.observer.equals(observer)));
      return new StreamObserver<>() {
        @Override
        public void onNext(WatchRequest request) {
          var asked = request.getCreateRequest();
          var watcher = new Watcher(asked.getKey(), asked.getRangeEnd(), observer);
          created.add(watcher);
          watchers.add(watcher);
          observer.onNext(WatchResponse.newBuilder().setCreated(true).build());
        }

        @Override
        public void onError(Throwable cause) {}

        @Override
        public void onCompleted() {}
      };
    }
  }

  private final class Maintenance extends MaintenanceGrpc.MaintenanceImplBase {
    @Override
    public void status(StatusRequest request, StreamObserver<StatusResponse> observer) {
      observer.onNext(
          StatusResponse.newBuilder()
              .setHeader(header())
              .setVersion("3.7.0-fake")
              .setLeader(leader)
              .build());
      observer.onCompleted();
    }
  }
}
