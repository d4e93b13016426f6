package dev.keelson.simulation;

import com.google.protobuf.ByteString;
import dev.keelson.api.command.Caller;
import dev.keelson.api.command.Command;
import dev.keelson.api.etcdserverpb.DeleteRangeRequest;
import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.RequestOp;
import dev.keelson.api.etcdserverpb.TxnRequest;
import dev.keelson.api.etcdserverpb.TxnResponse;
import dev.keelson.api.quota.QuotaCommand;
import dev.keelson.api.quota.QuotaRule;
import dev.keelson.server.cluster.version.FeatureLevel;
import dev.keelson.simulation.SimulatedCall.Reply;
import java.util.ArrayList;
import java.util.List;

/** Writes and deletes keys under quotas, and sets and deletes the rules at the same time. */
final class Tenant extends CallingClient {
  private static final List<String> PREFIXES = List.of("q/a/x/", "q/a/y/", "q/b/x/", "q/b/", "q/c");

  private int values;

  Tenant(World world, Chance chance, String name) {
    super(world, chance, name);
  }

  @Override
  public void begin() {
    world.afterThought(chance, () -> anyMember().ifPresentOrElse(this::act, this::begin));
  }

  @Override
  public String describe() {
    return name + ", which waits for quotas to be counted";
  }

  @Override
  public boolean isUpToDate() {
    return world.leader().flatMap(SimulatedMember::life).stream()
        .noneMatch(life -> life.core().store().quotas().isCounting());
  }

  private void act(MemberLife life) {
    if (chance.happens(0.1)) {
      changeRule(life);
      begin();
      return;
    }
    var request = TxnRequest.newBuilder();
    var prefixes = new ArrayList<>(PREFIXES.subList(0, 3));
    for (int left = chance.between(1, 3); left > 0; left--) {
      request.addSuccess(operation(prefixes.remove(chance.nextInt(prefixes.size()))));
    }
    if (chance.happens(0.2)) {
      request.clearSuccess().addSuccess(operation(chance.oneOf(PREFIXES)));
    }
    call(
        life,
        KVGrpc.getTxnMethod(),
        request.build(),
        reply -> {
          if (reply instanceof Reply.Refused<TxnResponse>(_, var message)
              && message.contains("prefix quota exceeded")) {
            check(
                QuotaRecount.INVARIANT,
                request.getSuccessList().stream().anyMatch(RequestOp::hasRequestPut),
                "a delete was rejected: %s",
                message);
            world.count("writes rejected by a prefix quota");
          }
          begin();
        });
  }

  private RequestOp operation(String prefix) {
    var key = ByteString.copyFromUtf8(prefix + chance.nextInt(8));
    if (chance.happens(0.8)) {
      var value = ByteString.copyFromUtf8(name + "-" + ++values + "v".repeat(chance.nextInt(140)));
      return RequestOp.newBuilder()
          .setRequestPut(PutRequest.newBuilder().setKey(key).setValue(value))
          .build();
    }
    var delete = DeleteRangeRequest.newBuilder().setKey(key);
    if (chance.happens(0.3)) {
      delete.setRangeEnd(ByteString.copyFromUtf8(prefix + "9"));
    }
    return RequestOp.newBuilder().setRequestDeleteRange(delete).build();
  }

  /** Proposes the command directly, because the API cannot ask for small counting steps. */
  private void changeRule(MemberLife life) {
    String pattern = chance.oneOf(QuotaRecount.PATTERNS);
    var change = QuotaCommand.newBuilder().setStepKeys(QuotaRecount.STEP_KEYS);
    if (chance.happens(0.3)) {
      change.setDelete(pattern);
    } else {
      change.setSet(
          QuotaRule.newBuilder()
              .setPattern(pattern)
              .setMaxKeys(chance.between(1, 12))
              .setMaxBytes(chance.between(0, 800))
              .setWarnOnly(!pattern.startsWith("q/"))); // other clients expect no rejections
    }
    var command =
        Command.newBuilder()
            .setCaller(Caller.newBuilder().setMember(true))
            .setQuota(change)
            .build();
    life.plan(0, () -> life.core().replica().propose(FeatureLevel.QUOTAS.mark(command), _ -> {}));
  }
}
