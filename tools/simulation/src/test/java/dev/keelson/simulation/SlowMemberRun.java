package dev.keelson.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.keelson.api.authpb.Permission;
import dev.keelson.api.etcdserverpb.AuthEnableRequest;
import dev.keelson.api.etcdserverpb.AuthGrpc;
import dev.keelson.api.etcdserverpb.AuthRoleAddRequest;
import dev.keelson.api.etcdserverpb.AuthRoleGrantPermissionRequest;
import dev.keelson.api.etcdserverpb.AuthUserAddRequest;
import dev.keelson.api.etcdserverpb.AuthUserGrantRoleRequest;
import dev.keelson.api.etcdserverpb.AuthenticateRequest;
import dev.keelson.api.etcdserverpb.AuthenticateResponse;
import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.LeaseGrantRequest;
import dev.keelson.api.etcdserverpb.LeaseGrpc;
import dev.keelson.api.etcdserverpb.LeaseKeepAliveRequest;
import dev.keelson.api.etcdserverpb.LeaseKeepAliveResponse;
import dev.keelson.api.etcdserverpb.LeaseRevokeRequest;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.PutResponse;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.etcdserverpb.WatchCreateRequest;
import dev.keelson.api.etcdserverpb.WatchGrpc;
import dev.keelson.api.etcdserverpb.WatchRequest;
import dev.keelson.api.etcdserverpb.WatchResponse;
import dev.keelson.simulation.SimulatedCall.Reply;
import io.grpc.MethodDescriptor;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A run in which members get slow, with a client that moves as gRPC clients do: it uses every
 * member that does not shed it. Another client knows only the faulty member. Authentication is on,
 * and a user without the root role keeps a lease alive through the slow member alone. Checks the
 * bounds of I35 in virtual time.
 */
final class SlowMemberRun {
  private static final long MILLI = 1_000_000;
  private static final long SECOND = 1_000 * MILLI;
  private static final long FAULT_AT = 6 * SECOND;
  private static final long FAULT_NANOS = 13 * SECOND;
  private static final long BOUND = 3 * SECOND;
  private static final long PARTITION_BOUND = 5 * SECOND;
  private static final long FAST = 50 * MILLI;
  private static final long LEASE = 7_777_777;
  private static final long BYSTANDER_LEASE = LEASE + 1;
  private static final String APP = "app";
  private static final ByteString KEY = ByteString.copyFromUtf8("app/session");

  private final long seed;
  private final Trouble trouble;
  private final boolean onLeader;
  private final World world;
  private final Session app;
  private final List<Long> latencies = new ArrayList<>();
  private final TreeMap<Long, Long> acknowledged = new TreeMap<>();

  @SuppressWarnings("NullAway.Init") // chosen once there is a leader
  private MemberLife victim;

  private long watched;
  private int turn;
  private boolean hasShed;

  /** What happens to one member, or to all. */
  enum Trouble {
    SLOW_DISK,
    HUNG_DISK,
    HUNG_STORE,
    SHORT_STALLS,
    ISOLATED,
    /** Only the link between the leader and one follower fails. */
    PARTIAL_PARTITION,
    RECEIVES_NOTHING,
    SENDS_NOTHING,
    ALL_DISKS_HANG,
    ALL_STORES_HANG;

    boolean isPartition() {
      return List.of(ISOLATED, PARTIAL_PARTITION, RECEIVES_NOTHING, SENDS_NOTHING).contains(this);
    }

    boolean isUniform() {
      return this == ALL_DISKS_HANG || this == ALL_STORES_HANG;
    }
  }

  SlowMemberRun(long seed, Trouble trouble, boolean onLeader, Planted planted) {
    this.trouble = trouble;
    this.onLeader = onLeader;
    var settings =
        new Settings(
            seed % 3 == 0 ? 5 : 3,
            Plan.draw(seed).settings().sizes(),
            // One delay in 100 is 40 times longer, and must rarely reach FAST.
            new Settings.Speeds(MILLI / 4, MILLI / 4, 50_000, 0, 0),
            Map.of(),
            new Settings.Load(3, 0, 0, 0, 100 * MILLI, 0, 0, 0, 0, 0, 0, 0, 0),
            Settings.Tasks.ONLY_NEEDED,
            FAULT_AT + FAULT_NANOS + 6 * SECOND);
    this.world = new World(new Plan(seed, settings, List.of()), planted);
    world.network().keepOrder();
    this.seed = seed;
    this.app = new Session(world, new Chance(seed), APP);
  }

  /** Throws a {@link SimulationFailure} if a bound or another invariant is broken. */
  void run() {
    at(2 * SECOND, this::addUsers);
    at(3 * SECOND, () -> List.of(world.session(), app).forEach(Session::renew));
    at(4 * SECOND, this::begin);
    at(FAULT_AT, this::strike);
    at(FAULT_AT + FAULT_NANOS, this::checkTheEnd);
    at(FAULT_AT + FAULT_NANOS + 2 * SECOND, this::checkRecovery);
    world.run();
  }

  private void addUsers() {
    var life = leader();
    var everything =
        Permission.newBuilder().setKey(KEY).setPermType(Permission.Type.READWRITE).build();
    List<Runnable> steps =
        List.of(
            () -> send(life, AuthGrpc.getUserAddMethod(), user(Administrator.ROOT)),
            () -> send(life, AuthGrpc.getUserAddMethod(), user(APP)),
            () ->
                send(
                    life,
                    AuthGrpc.getRoleAddMethod(),
                    AuthRoleAddRequest.newBuilder().setName(APP).build()),
            () ->
                send(
                    life,
                    AuthGrpc.getRoleGrantPermissionMethod(),
                    AuthRoleGrantPermissionRequest.newBuilder()
                        .setName(APP)
                        .setPerm(everything)
                        .build()),
            () -> send(life, AuthGrpc.getUserGrantRoleMethod(), grant(Administrator.ROOT)),
            () -> send(life, AuthGrpc.getUserGrantRoleMethod(), grant(APP)),
            () ->
                send(life, AuthGrpc.getAuthEnableMethod(), AuthEnableRequest.getDefaultInstance()));
    for (int i = 0; i < steps.size(); i++) {
      after(100 * MILLI * i, steps.get(i));
    }
  }

  private static AuthUserAddRequest user(String name) {
    return AuthUserAddRequest.newBuilder()
        .setName(name)
        .setPassword(Session.passwordOf(name))
        .build();
  }

  private static AuthUserGrantRoleRequest grant(String name) {
    return AuthUserGrantRoleRequest.newBuilder().setUser(name).setRole(name).build();
  }

  private void begin() {
    var leader = leader();
    victim = onLeader ? leader : lives().filter(life -> life != leader).findFirst().orElseThrow();
    if (!trouble.isUniform()) {
      send(
          leader,
          LeaseGrpc.getLeaseGrantMethod(),
          LeaseGrantRequest.newBuilder()
              .setID(LEASE)
              .setTTL(trouble.isPartition() ? 10 : 5)
              .build());
      after(
          100 * MILLI,
          () ->
              send(
                  leader,
                  KVGrpc.getPutMethod(),
                  PutRequest.newBuilder().setKey(KEY).setLease(LEASE).build()));
      after(200 * MILLI, () -> keepAlive(victim, LEASE, SECOND));
      renewOnHealthyMembers();
    }
    watch();
    probe();
    callOnlyEndpoint();
  }

  /** Renews so often that one is in progress whenever the leader changes. */
  private void renewOnHealthyMembers() {
    var grant = LeaseGrantRequest.newBuilder().setID(BYSTANDER_LEASE).setTTL(5).build();
    send(leader(), LeaseGrpc.getLeaseGrantMethod(), grant);
    after(
        200 * MILLI,
        () -> healthyMembers().forEach(life -> keepAlive(life, BYSTANDER_LEASE, 400 * MILLI)));
  }

  private List<MemberLife> healthyMembers() {
    return lives().filter(life -> life != victim).toList();
  }

  /** The renewals stay on their member, unless it is cut off. */
  private void keepAlive(MemberLife life, long lease, long intervalNanos) {
    var stream =
        new SimulatedStream<LeaseKeepAliveRequest, LeaseKeepAliveResponse>(
            world,
            life,
            16,
            response -> check(response.getTTL() > 0, "the lease expired"),
            () ->
                check(
                    isOver() || (trouble.isPartition() && life == victim), "the renewals failed"));
    stream.as(app);
    at(FAULT_AT + FAULT_NANOS, stream::cancel);
    stream.open(LeaseGrpc.getLeaseKeepAliveMethod());
    for (long at = 0; now() + at < FAULT_AT + FAULT_NANOS; at += intervalNanos) {
      after(at, () -> stream.request(LeaseKeepAliveRequest.newBuilder().setID(lease).build()));
    }
  }

  private void watch() {
    var stream =
        new SimulatedStream<WatchRequest, WatchResponse>(
            world,
            victim,
            1_000,
            response -> watched = response.getHeader().getRevision(),
            () -> check(isOver(), "the watch failed"));
    stream.open(WatchGrpc.getWatchMethod());
    at(FAULT_AT + FAULT_NANOS, stream::cancel);
    var create = WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8("probe"));
    stream.request(WatchRequest.newBuilder().setCreateRequest(create).build());
  }

  private void strike() {
    switch (trouble) {
      case SLOW_DISK -> victim.pace().delaySyncs(200 * MILLI);
      case HUNG_DISK -> hangDisk(victim);
      case HUNG_STORE -> victim.stall("keelson-apply", FAULT_NANOS);
      case SHORT_STALLS -> {
        for (int i = 0; i < 3; i++) {
          after(4 * SECOND * i, () -> victim.stall("keelson-wal", 2 * SECOND));
        }
      }
      case ISOLATED, RECEIVES_NOTHING, SENDS_NOTHING ->
          lives().filter(life -> life != victim).forEach(this::cut);
      case PARTIAL_PARTITION -> cut(leader());
      case ALL_DISKS_HANG -> lives().forEach(SlowMemberRun::hangDisk);
      case ALL_STORES_HANG -> lives().forEach(life -> life.stall("keelson-apply", FAULT_NANOS));
    }
  }

  private void cut(MemberLife other) {
    if (trouble != Trouble.RECEIVES_NOTHING) {
      cut(victim.id(), other.id());
    }
    if (trouble != Trouble.SENDS_NOTHING) {
      cut(other.id(), victim.id());
    }
  }

  private void cut(long from, long to) {
    world.network().cut(from, to);
    after(FAULT_NANOS, () -> world.network().mend(from, to));
  }

  /** A member needs no disk for its clients, unless the term changes. */
  private boolean canServe() {
    return trouble == Trouble.SLOW_DISK
        || trouble == Trouble.SHORT_STALLS
        || (!onLeader && trouble == Trouble.HUNG_DISK);
  }

  private long bound() {
    return trouble.isPartition() ? PARTITION_BOUND : BOUND;
  }

  private void checkRecovery() {
    check(!isShedding(victim), "the member still sheds its clients");
  }

  private static void hangDisk(MemberLife life) {
    life.stall("keelson-wal", FAULT_NANOS);
    life.stall("keelson-upkeep", FAULT_NANOS);
  }

  private void probe() {
    if (isOver()) {
      return;
    }
    // Less of a partition counts, and a small sample would be ruled by single network delays.
    after((trouble.isPartition() ? 35 : 70) * MILLI, this::probe);
    if (!hasShed && trouble.isPartition() && isShedding(victim)) {
      after(SECOND, () -> keepAlive(healthyMembers().getFirst(), LEASE, SECOND));
    }
    hasShed |= isShedding(victim);
    var serving = lives().filter(life -> !isShedding(life)).toList();
    check(
        serving.size() >= world.members().size() - (trouble.isUniform() ? 0 : 1),
        "a member sheds although it is no slower than its peers");
    if (!trouble.isUniform()) {
      var due = acknowledged.floorEntry(now() - bound());
      check(due == null || watched >= due.getValue() || isShedding(victim), "the watch is silent");
    }
    var life = serving.get(turn++ % serving.size());
    var key = ByteString.copyFromUtf8("probe");
    var value = ByteString.copyFromUtf8("probe-" + turn);
    timed(life, KVGrpc.getPutMethod(), PutRequest.newBuilder().setKey(key).setValue(value).build());
    timed(life, KVGrpc.getRangeMethod(), RangeRequest.newBuilder().setKey(key).build());
    if (turn % 5 == 0) {
      send(
          victim,
          KVGrpc.getRangeMethod(),
          RangeRequest.newBuilder().setKey(key).setSerializable(true).build());
    }
  }

  /**
   * A call of this client may fail only if it starts while its member cannot serve. A login is a
   * write that needs no token, which a snapshot may have invalidated.
   */
  private void callOnlyEndpoint() {
    long began = now();
    long end = FAULT_AT + FAULT_NANOS;
    if (began < end + 3 * SECOND) {
      after(400 * MILLI, this::callOnlyEndpoint);
    }
    boolean hasOutage = !canServe() && began > FAULT_AT - FAST;
    long due = hasOutage ? Math.max(began, end + 2 * SECOND) : began;
    boolean mayFail = hasOutage && began < end + (trouble.isUniform() ? 2 * SECOND : 0);
    var login = AuthenticateRequest.newBuilder().setName(APP).setPassword(Session.passwordOf(APP));
    new SimulatedCall<AuthenticateResponse>(
            world,
            victim,
            reply ->
                check(
                    mayFail || (reply instanceof Reply.Success && now() < due + SECOND),
                    "a call to the only endpoint at %d ms got %s".formatted(began / MILLI, reply)))
        .begin(AuthGrpc.getAuthenticateMethod(), login.build());
  }

  private <Q, R> void timed(MemberLife life, MethodDescriptor<Q, R> method, Q request) {
    long began = now();
    long grace = canServe() || trouble == Trouble.HUNG_DISK ? 0 : bound();
    boolean counts = !trouble.isUniform() && began >= FAULT_AT + grace;
    new SimulatedCall<R>(
            world,
            life,
            reply -> {
              if (reply instanceof Reply.Success<R>(PutResponse put)) {
                acknowledged.put(now(), put.getHeader().getRevision());
              }
              if (trouble == Trouble.ISOLATED && life != victim && request instanceof PutRequest) {
                check(
                    reply instanceof Reply.Success, "a write on a healthy member failed: " + reply);
              }
              if (counts) {
                check(reply instanceof Reply.Success, "a call failed: " + reply);
                latencies.add(now() - began);
              }
            })
        .begin(method, request);
  }

  private void checkTheEnd() {
    victim.pace().delaySyncs(0);
    if (!trouble.isUniform()) {
      // A change of the leader delays the calls of a fraction of a second.
      long slow = latencies.stream().filter(nanos -> nanos > FAST).count();
      check(slow * 50 < latencies.size(), slow + " of " + latencies.size() + " calls were slow");
      check(leader() != victim || trouble == Trouble.SHORT_STALLS, "the slow member still leads");
      check(!hasShed || !canServe(), "the member shed clients that it could serve");
      check(hasShed || canServe(), "the member kept its clients");
      check(leader().core().store().current().lease(LEASE).isPresent(), "the lease expired");
      for (long lease : List.of(LEASE, BYSTANDER_LEASE)) {
        send(
            leader(),
            LeaseGrpc.getLeaseRevokeMethod(),
            LeaseRevokeRequest.newBuilder().setID(lease).build());
      }
    }
  }

  private <Q, R> void send(MemberLife life, MethodDescriptor<Q, R> method, Q request) {
    new SimulatedCall<R>(world, life, reply -> assertThat(reply).isInstanceOf(Reply.Success.class))
        .begin(method, request);
  }

  private static boolean isShedding(MemberLife life) {
    return life.core().replica().isShedding() || life.core().replica().isCutOff();
  }

  private Stream<MemberLife> lives() {
    return world.members().stream().map(member -> member.life().orElseThrow());
  }

  private MemberLife leader() {
    return world.leader().orElseThrow().life().orElseThrow();
  }

  private boolean isOver() {
    return now() >= FAULT_AT + FAULT_NANOS - SECOND;
  }

  private long now() {
    return world.timeline().now();
  }

  private void at(long nanos, Runnable action) {
    after(nanos - now(), action);
  }

  private void after(long nanos, Runnable action) {
    world.timeline().plan(nanos, World.CLIENTS, action);
  }

  private void check(boolean holds, String message) {
    if (!holds) {
      throw new SimulationFailure(
          "I35", "seed %d, %s at %d ms: %s".formatted(seed, trouble, now() / MILLI, message));
    }
  }
}
