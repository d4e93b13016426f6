package dev.keelson.cli.migrate;

import com.google.protobuf.ByteString;
import dev.keelson.api.authpb.User;
import dev.keelson.api.etcdserverpb.AlarmMember;
import dev.keelson.api.etcdserverpb.AlarmRequest;
import dev.keelson.api.etcdserverpb.AlarmResponse;
import dev.keelson.api.etcdserverpb.AlarmType;
import dev.keelson.api.etcdserverpb.AuthRoleListRequest;
import dev.keelson.api.etcdserverpb.AuthRoleListResponse;
import dev.keelson.api.etcdserverpb.AuthStatusRequest;
import dev.keelson.api.etcdserverpb.AuthStatusResponse;
import dev.keelson.api.etcdserverpb.AuthUserGetRequest;
import dev.keelson.api.etcdserverpb.AuthUserGetResponse;
import dev.keelson.api.etcdserverpb.AuthUserListRequest;
import dev.keelson.api.etcdserverpb.AuthUserListResponse;
import dev.keelson.api.etcdserverpb.AuthenticateRequest;
import dev.keelson.api.etcdserverpb.CompactionRequest;
import dev.keelson.api.etcdserverpb.CompactionResponse;
import dev.keelson.api.etcdserverpb.DeleteRangeRequest;
import dev.keelson.api.etcdserverpb.DeleteRangeResponse;
import dev.keelson.api.etcdserverpb.LeaseGrantRequest;
import dev.keelson.api.etcdserverpb.LeaseGrantResponse;
import dev.keelson.api.etcdserverpb.LeaseLeasesRequest;
import dev.keelson.api.etcdserverpb.LeaseLeasesResponse;
import dev.keelson.api.etcdserverpb.LeaseRevokeRequest;
import dev.keelson.api.etcdserverpb.LeaseRevokeResponse;
import dev.keelson.api.etcdserverpb.LeaseStatus;
import dev.keelson.api.etcdserverpb.LeaseTimeToLiveRequest;
import dev.keelson.api.etcdserverpb.LeaseTimeToLiveResponse;
import dev.keelson.api.etcdserverpb.Member;
import dev.keelson.api.etcdserverpb.MemberListRequest;
import dev.keelson.api.etcdserverpb.MemberListResponse;
import dev.keelson.api.etcdserverpb.MoveLeaderRequest;
import dev.keelson.api.etcdserverpb.MoveLeaderResponse;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.PutResponse;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.etcdserverpb.ResponseHeader;
import dev.keelson.api.etcdserverpb.StatusRequest;
import dev.keelson.api.etcdserverpb.StatusResponse;
import dev.keelson.api.etcdserverpb.TxnRequest;
import dev.keelson.api.etcdserverpb.TxnResponse;
import dev.keelson.api.migration.RepeatRequest;
import dev.keelson.api.migration.RepeatResponse;
import dev.keelson.api.mvccpb.KeyValue;
import dev.keelson.api.status.EtcdError;
import dev.keelson.etcd.store.StoreState;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** A cluster in memory, of three members, whose calls can be made to fail. Thread-safe. */
final class FakeCluster implements Cluster {
  /** Runs a transaction, or loses it, its answer or its place among others. */
  @FunctionalInterface
  interface Line {
    CompletableFuture<Object> carry(Supplier<Object> transaction);
  }

  final FakeStore store;
  final Map<Long, Long> leases = new TreeMap<>();
  final List<AlarmMember> alarms = new ArrayList<>();
  final TreeSet<String> users = new TreeSet<>();
  String version = "3.5.1";
  boolean authEnabled;
  long authRevision;
  String passwordHash = "hash";
  long id = 1;

  /** Whether no member responds. */
  volatile boolean isDown;

  /** Runs when an alarm is raised. */
  Runnable onAlarm = () -> {};

  final Set<Long> renewed = new HashSet<>();

  /** Leases whose time is over. */
  final TreeSet<Long> over = new TreeSet<>();

  /** Whether it takes many transactions with one call, as Keelson does. */
  boolean takesBatches = true;

  /** Whether one who waits for changes is interrupted, as by a signal. */
  boolean stopsWhenIdle;

  Line line = transaction -> CompletableFuture.completedFuture(transaction.get());

  FakeCluster(FakeStore store) {
    this.store = store;
  }

  FakeCluster() {
    this(new FakeStore());
  }

  /** One that was restored from a snapshot of this. */
  synchronized FakeCluster restored() {
    var restored = new FakeCluster(store.copy());
    restored.id = id + 1;
    restored.leases.putAll(leases);
    restored.users.addAll(users);
    return restored;
  }

  synchronized long put(String key, String value, long lease) {
    var put =
        PutRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8(key))
            .setValue(ByteString.copyFromUtf8(value))
            .setLease(lease)
            .build();
    var _ = respond(put);
    return store.revision();
  }

  synchronized List<KeyValue> keys() {
    return store.all();
  }

  @Override
  public <Q, R> CompletableFuture<R> read(MethodDescriptor<Q, R> method, Q request) {
    return answer(request);
  }

  @Override
  public <Q, R> CompletableFuture<R> change(MethodDescriptor<Q, R> method, Q request) {
    return answer(request);
  }

  @SuppressWarnings("unchecked") // each request has its own response
  private synchronized <R> CompletableFuture<R> answer(Object request) {
    if (isDown) {
      return CompletableFuture.failedFuture(new CallFailedException(true, "connection refused"));
    }
    try {
      return request instanceof TxnRequest || (takesBatches && request instanceof RepeatRequest)
          ? (CompletableFuture<R>) line.carry(() -> respond(request))
          : CompletableFuture.completedFuture((R) respond(request));
    } catch (CallFailedException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private ResponseHeader header() {
    return ResponseHeader.newBuilder().setClusterId(id).setRevision(store.revision()).build();
  }

  private synchronized Object respond(Object request) {
    return switch (request) {
      case RangeRequest range -> store.range(range).toBuilder().setHeader(header()).build();
      case TxnRequest txn -> {
        requireWritable();
        boolean succeeded = store.write(txn);
        yield TxnResponse.newBuilder().setSucceeded(succeeded).setHeader(header()).build();
      }
      case RepeatRequest batch when takesBatches -> {
        requireWritable();
        var response = RepeatResponse.newBuilder();
        for (TxnRequest txn : batch.getTransactionsList()) {
          response.addRevisions(store.write(txn) ? store.revision() : 0);
        }
        yield response.build();
      }
      case PutRequest put -> {
        requireWritable();
        if (put.getLease() != 0 && !leases.containsKey(put.getLease())) {
          throw new CallFailedException(false, "requested lease not found");
        }
        store.write(put);
        yield PutResponse.newBuilder().setHeader(header()).build();
      }
      case DeleteRangeRequest delete -> {
        requireWritable();
        store.write(delete);
        yield DeleteRangeResponse.newBuilder().setHeader(header()).build();
      }
      case CompactionRequest compaction -> {
        store.compact(compaction.getRevision());
        yield CompactionResponse.getDefaultInstance();
      }
      case AlarmRequest alarm -> alarm(alarm);
      default -> ofLeases(request).or(() -> ofMembers(request)).orElseThrow();
    };
  }

  private void requireWritable() {
    if (!alarms.isEmpty()) {
      throw new CallFailedException(true, "etcdserver: corrupt cluster");
    }
  }

  private AlarmResponse alarm(AlarmRequest request) {
    var alarm =
        AlarmMember.newBuilder()
            .setMemberID(request.getMemberID())
            .setAlarm(request.getAlarm())
            .build();
    switch (request.getAction()) {
      case ACTIVATE -> {
        alarms.remove(alarm);
        alarms.add(alarm);
        onAlarm.run();
      }
      case DEACTIVATE -> alarms.remove(alarm);
      default -> {}
    }
    return AlarmResponse.newBuilder().addAllAlarms(alarms).build();
  }

  private Optional<Object> ofLeases(Object request) {
    return switch (request) {
      case LeaseLeasesRequest _ -> {
        var all = leases.keySet().stream().map(id -> LeaseStatus.newBuilder().setID(id).build());
        yield Optional.of(LeaseLeasesResponse.newBuilder().addAllLeases(all.toList()).build());
      }
      case LeaseTimeToLiveRequest time -> {
        long ttl = leases.getOrDefault(time.getID(), -1L);
        var keys =
            store.all().stream()
                .filter(kv -> time.getKeys() && kv.getLease() == time.getID())
                .map(KeyValue::getKey);
        yield Optional.of(
            LeaseTimeToLiveResponse.newBuilder()
                .setID(time.getID())
                .setTTL(over.contains(time.getID()) ? 0 : ttl)
                .setGrantedTTL(ttl)
                .addAllKeys(keys.toList())
                .build());
      }
      case LeaseGrantRequest grant -> {
        var _ = leases.put(grant.getID(), grant.getTTL());
        yield Optional.of(
            LeaseGrantResponse.newBuilder().setID(grant.getID()).setTTL(grant.getTTL()).build());
      }
      case LeaseRevokeRequest revoke -> {
        var _ = leases.remove(revoke.getID());
        store.end(revoke.getID());
        yield Optional.of(LeaseRevokeResponse.newBuilder().setHeader(header()).build());
      }
      default -> Optional.empty();
    };
  }

  private Member member(int number) {
    return Member.newBuilder()
        .setID(number)
        .addClientURLs("client" + number)
        .addPeerURLs("peer" + number + "-of-" + id)
        .build();
  }

  private Optional<Object> ofMembers(Object request) {
    return switch (request) {
      case StatusRequest _ ->
          Optional.of(
              StatusResponse.newBuilder()
                  .setVersion(version)
                  .setLeader(1)
                  .setHeader(header())
                  .build());
      case MemberListRequest _ ->
          Optional.of(
              MemberListResponse.newBuilder()
                  .addMembers(member(1))
                  .addMembers(member(2))
                  .addMembers(member(3))
                  .build());
      case MoveLeaderRequest _ -> {
        over.clear(); // a new leader begins all leases anew
        yield Optional.of(MoveLeaderResponse.getDefaultInstance());
      }
      case AuthStatusRequest _ when !version.startsWith("3.4") ->
          Optional.of(
              AuthStatusResponse.newBuilder()
                  .setEnabled(authEnabled)
                  .setAuthRevision(authRevision)
                  .build());
      case AuthenticateRequest _ ->
          throw new CallFailedException(
              false, (authEnabled ? EtcdError.AUTH_FAILED : EtcdError.AUTH_NOT_ENABLED).message());
      case AuthUserListRequest _ ->
          Optional.of(AuthUserListResponse.newBuilder().addAllUsers(users).build());
      case AuthUserGetRequest _ -> Optional.of(AuthUserGetResponse.getDefaultInstance());
      case AuthRoleListRequest _ -> Optional.of(AuthRoleListResponse.getDefaultInstance());
      default -> throw new CallFailedException(false, true, "unimplemented");
    };
  }

  @Override
  public synchronized Map<Long, Long> renew(Collection<Long> renewed) {
    this.renewed.addAll(renewed);
    return renewed.stream().collect(Collectors.toMap(id -> id, id -> leases.getOrDefault(id, 0L)));
  }

  @Override
  public String disarmCommand() {
    return "`keelson alarm disarm`";
  }

  @Override
  public ChangeFeed changes(long from) {
    return new Changes(from);
  }

  /** Tells what there is, without waiting for more. */
  private final class Changes implements ChangeFeed {
    private long next;

    Changes(long from) {
      this.next = from;
    }

    @Override
    public List<Revision> next(Duration timeout) throws MigrationException, InterruptedException {
      synchronized (FakeCluster.this) {
        if (store.isCompacted(next)) {
          throw new MigrationException("compacted");
        }
        List<Revision> changes = store.from(next);
        next += changes.size();
        if (changes.isEmpty() && stopsWhenIdle && !timeout.isZero()) {
          throw new InterruptedException();
        }
        return changes;
      }
    }

    @Override
    public void close() {}
  }

  /** The alarm of a store that is full. */
  static AlarmMember full() {
    return AlarmMember.newBuilder().setMemberID(1).setAlarm(AlarmType.NOSPACE).build();
  }

  @Override
  public synchronized StoreState snapshotState() {
    var stored =
        users.stream()
            .map(
                name ->
                    User.newBuilder()
                        .setName(ByteString.copyFromUtf8(name))
                        .setPassword(ByteString.copyFromUtf8(passwordHash))
                        .build());
    return new StoreState(
        0, List.of(), authEnabled, authRevision, stored.toList(), List.of(), List.of(), List.of());
  }
}
