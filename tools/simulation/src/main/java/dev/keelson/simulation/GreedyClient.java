package dev.keelson.simulation;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.keelson.api.command.Caller;
import dev.keelson.api.command.Command;
import dev.keelson.api.etcdserverpb.LeaseGrantRequest;
import dev.keelson.api.etcdserverpb.LeaseKeepAliveRequest;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.etcdserverpb.RequestOp;
import dev.keelson.api.etcdserverpb.TxnRequest;
import dev.keelson.api.etcdserverpb.WatchCreateRequest;
import dev.keelson.api.etcdserverpb.WatchRequest;
import dev.keelson.api.quota.ClientSelector;
import dev.keelson.api.quota.QuotaCommand;
import dev.keelson.api.quota.QuotaRule;
import dev.keelson.api.v3electionpb.LeaderRequest;
import dev.keelson.api.v3lockpb.LockRequest;
import dev.keelson.server.api.call.StreamMethod;
import dev.keelson.server.api.call.UnaryMethod;
import dev.keelson.server.cluster.version.FeatureLevel;
import java.util.ArrayList;
import java.util.List;

/**
 * Asks for more than a small client memory budget allows, while the rules for its addresses change.
 */
final class GreedyClient extends CallingClient {
  private static final List<String> ADDRESSES = List.of("10.1.0.1", "10.1.0.2", "10.1.0.3");
  private static final ByteString ELECTION = ByteString.copyFromUtf8("x-e");
  private static final ByteString END = ByteString.copyFromUtf8("x-f");
  private static final ByteString LOCK = ByteString.copyFromUtf8("x-l");

  /** Calls that only the member can end. */
  private final List<GreedyCall<?>> awaited = new ArrayList<>();

  private long lease = 1L << 40;
  private int values;

  GreedyClient(World world, Chance chance) {
    super(world, chance, "greedy");
  }

  @Override
  public void begin() {
    if (!world.faultsAreOver()) {
      anyMember().ifPresent(this::burst);
      later(chance.delay(SECOND / 3), this::begin);
    }
  }

  @Override
  public boolean isUpToDate() {
    awaited.removeIf(call -> call.isEnded() || call.life.isOver());
    return awaited.isEmpty();
  }

  @Override
  public String describe() {
    return name
        + ", which waits for "
        + awaited.stream().map(call -> call.getMethodDescriptor().getFullMethodName()).toList();
  }

  private void burst(MemberLife life) {
    if (chance.happens(0.15)) {
      changeRule(life);
    }
    if (chance.happens(0.3)) {
      var value = ByteString.copyFromUtf8(++values + "v".repeat(chance.between(66_000, 90_000)));
      send(
          life,
          "etcdserverpb.KV/Put",
          PutRequest.newBuilder().setKey(key()).setValue(value).setPrevKv(chance.happens(0.7)),
          true);
    }
    for (int left = chance.between(1, 30); left > 0; left--) {
      sendAny(life);
    }
  }

  private void sendAny(MemberLife life) {
    var range = RangeRequest.newBuilder().setKey(key()).setSerializable(chance.happens(0.5));
    if (chance.happens(0.7)) {
      range.setRangeEnd(END).setSortTargetValue(chance.happens(0.3) ? chance.nextInt(5) : 0);
    }
    switch (chance.nextInt(10)) {
      case 0, 1 -> send(life, "etcdserverpb.KV/Range", range, true);
      case 2, 3 -> send(life, "etcdserverpb.KV/RangeStream", range, true);
      case 4 ->
          send(
              life,
              "etcdserverpb.KV/Txn",
              TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestRange(range)),
              true);
      case 5 ->
          send(
              life,
              "etcdserverpb.Watch/Watch",
              WatchRequest.newBuilder()
                  .setCreateRequest(
                      WatchCreateRequest.newBuilder()
                          .setKey(key())
                          .setRangeEnd(END)
                          .setPrevKv(chance.happens(0.5))
                          .setStartRevision(
                              Math.max(1, world.chronicle().revision() - chance.nextInt(100)))),
              false);
      case 6 ->
          send(
              life,
              "v3electionpb.Election/Observe",
              LeaderRequest.newBuilder().setName(ELECTION),
              false);
      case 7 ->
          send(
              life,
              "v3electionpb.Election/Leader",
              LeaderRequest.newBuilder().setName(ELECTION),
              true);
      case 8 ->
          send(
              life,
              "v3lockpb.Lock/Lock",
              LockRequest.newBuilder().setName(LOCK).setLease(lease - chance.nextInt(3)),
              false);
      default -> {
        world.asksForALease();
        send(
            life,
            "etcdserverpb.Lease/LeaseKeepAlive",
            LeaseKeepAliveRequest.newBuilder().setID(lease),
            true);
        send(
            life,
            "etcdserverpb.Lease/LeaseGrant",
            LeaseGrantRequest.newBuilder().setID(++lease).setTTL(2),
            true);
      }
    }
  }

  private ByteString key() {
    return ELECTION.concat(ByteString.copyFromUtf8("/" + chance.nextInt(4)));
  }

  /** Proposes the command directly, because simulated members report no feature level. */
  private void changeRule(MemberLife life) {
    var rule =
        QuotaRule.newBuilder()
            .setClient(ClientSelector.newBuilder().setAddress(chance.oneOf(ADDRESSES)));
    if (chance.happens(0.5)) {
      rule.setBlocked(true);
    } else {
      rule.setWritesPerSecond(chance.between(1, 5))
          .setReadBytesPerSecond(chance.between(50_000, 500_000));
    }
    var change =
        chance.happens(0.6)
            ? QuotaCommand.newBuilder().setDeleteClient(rule.getClient())
            : QuotaCommand.newBuilder().setSet(rule);
    var command =
        Command.newBuilder()
            .setCaller(Caller.newBuilder().setMember(true))
            .setQuota(change)
            .build();
    life.plan(
        0, () -> life.core().replica().propose(FeatureLevel.CLIENT_QUOTAS.mark(command), _ -> {}));
  }

  private void send(MemberLife life, String method, Message.Builder request, boolean isFinite) {
    boolean patient = isFinite && chance.happens(0.4);
    switch (life.services().method(method)) {
      case UnaryMethod<?, ?> unary ->
          unary
              .encoding()
              .ifPresentOrElse(
                  encoded -> start(life, encoded, request.build(), patient),
                  () -> start(life, unary, request.build(), patient));
      case StreamMethod<?, ?> stream ->
          start(life, stream, stream.wire(), request.build(), patient);
    }
  }

  private <Q, R> void start(
      MemberLife life, UnaryMethod<Q, R> method, Message request, boolean patient) {
    this.<R>connect(life, patient)
        .begin(method.descriptor(), life.calls().binder().callsOf(method), request);
  }

  private <Q, R> void start(
      MemberLife life,
      StreamMethod<?, ?> method,
      StreamMethod.Wire<Q, R> wire,
      Message request,
      boolean patient) {
    var planted =
        new StreamMethod.Wire<>(
            wire.descriptor(),
            sink -> wire.handler().open(world.planted().scope(method.name(), sink)));
    this.<R>connect(life, patient)
        .begin(
            wire.descriptor(),
            life.calls().binder().callsOf(planted, method.right(), method.allowedOnLearner()),
            request);
  }

  private <R> GreedyCall<R> connect(MemberLife life, boolean patient) {
    var call = new GreedyCall<R>(world, life, chance, patient);
    call.setAddress(chance.oneOf(ADDRESSES));
    call.setToken(world.session().credentials());
    if (patient) {
      awaited.add(call);
    }
    return call;
  }
}
