package dev.keelson.simulation;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.status.StatusCode;
import dev.keelson.simulation.SimulatedCall.Reply;
import io.grpc.MethodDescriptor;

/**
 * Reads keys that the guest may read, could once read or could never read (I21): after a revocation
 * is certain no member may serve a later call, and after a grant is certain none may refuse it.
 */
final class Guest implements Client {
  private static final long THINK_NANOS = 20_000_000;

  private final World world;
  private final Chance chance;
  private final Rights rights;
  private final Session session;
  private int values;

  Guest(World world, Chance chance, Rights rights) {
    this.world = world;
    this.chance = chance;
    this.rights = rights;
    this.session = new Session(world, chance.split(), Administrator.GUEST);
  }

  @Override
  public void begin() {
    if (!world.faultsAreOver()) {
      world.timeline().plan(chance.delay(THINK_NANOS), World.CLIENTS, this::ask);
    }
  }

  @Override
  public String describe() {
    return "guest";
  }

  private void ask() {
    var member = chance.oneOf(world.members()).life();
    if (member.isEmpty() || rights.latest() == 0) {
      begin();
      return;
    }
    if (!session.isOpen()) {
      session.renew();
      begin();
      return;
    }
    long number = Math.max(1, rights.latest() + 1 - chance.nextInt(4));
    var life = member.get();
    var key = ByteString.copyFromUtf8(Rights.key(number));
    int what = chance.nextInt(10);
    if (what < 4) {
      var value = ByteString.copyFromUtf8("guest-" + ++values);
      call(
          life,
          KVGrpc.getPutMethod(),
          PutRequest.newBuilder().setKey(key).setValue(value).build(),
          number,
          value.toStringUtf8());
    } else if (what < 8) {
      call(
          life, KVGrpc.getRangeMethod(), RangeRequest.newBuilder().setKey(key).build(), number, "");
    } else {
      // The guest never has the permission for this whole range.
      var all =
          RangeRequest.newBuilder()
              .setKey(ByteString.copyFromUtf8("g"))
              .setRangeEnd(ByteString.copyFromUtf8("h"))
              .build();
      call(life, KVGrpc.getRangeMethod(), all, Long.MAX_VALUE, "");
    }
  }

  private <Q, R> void call(
      MemberLife life, MethodDescriptor<Q, R> method, Q request, long number, String value) {
    long period = rights.period();
    boolean gone = rights.isGone(number);
    boolean given = rights.isGiven(number);
    new SimulatedCall<R>(
            world,
            life,
            session.credentials(),
            reply -> {
              boolean counts = period != 0 && period == rights.period();
              boolean denied = counts && (gone || rights.isUnknown(number));
              hear(reply, number, denied, given && rights.isGiven(number), value);
              begin();
            })
        .begin(method, request);
  }

  private void hear(Reply<?> reply, long number, boolean denied, boolean given, String value) {
    switch (reply) {
      case Reply.Success<?> success -> {
        if (denied) {
          throw new SimulationFailure(
              "I21",
              "the guest was served %s although its permission %d was revoked"
                  .formatted(success.response(), number));
        }
        world.count("calls of a guest served");
      }
      case Reply.Refused<?> refused -> {
        if (refused.code() == StatusCode.UNAUTHENTICATED) {
          session.renew();
        }
        if (refused.code() == StatusCode.PERMISSION_DENIED) {
          world.count("calls of a guest refused");
          if (given) {
            throw new SimulationFailure(
                "AU36", "the guest was denied a permitted request: " + number);
          }
        }
        if (refused.isDefinite() && !value.isEmpty()) {
          world.chronicle().refused(value);
        }
      }
      case Reply.Silence<?> _ -> world.count("calls without a response");
    }
  }
}
