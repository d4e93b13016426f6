package dev.keelson.simulation;

import com.google.protobuf.ByteString;
import dev.keelson.api.authpb.Permission;
import dev.keelson.api.etcdserverpb.AuthDisableRequest;
import dev.keelson.api.etcdserverpb.AuthEnableRequest;
import dev.keelson.api.etcdserverpb.AuthGrpc;
import dev.keelson.api.etcdserverpb.AuthRoleAddRequest;
import dev.keelson.api.etcdserverpb.AuthRoleGrantPermissionRequest;
import dev.keelson.api.etcdserverpb.AuthRoleRevokePermissionRequest;
import dev.keelson.api.etcdserverpb.AuthUserAddRequest;
import dev.keelson.api.etcdserverpb.AuthUserGrantRoleRequest;
import dev.keelson.api.status.StatusCode;
import dev.keelson.simulation.SimulatedCall.Reply;
import io.grpc.MethodDescriptor;
import java.util.List;

/**
 * Creates users and enables authentication. Then grants a guest one key after the other and revokes
 * each again, repeating every step until it has certainly succeeded. Now and then it disables
 * authentication for a while.
 */
final class Administrator implements Client {
  static final String ROOT = "root";
  static final String GUEST = "guest";
  private static final String GUESTS = "guests";
  private static final long RETRY_NANOS = 200_000_000;

  /** How often authentication is disabled before the next grant. */
  private static final double OFF = 0.2;

  private static final Step<?, ?> ENABLE =
      new Step<>(AuthGrpc.getAuthEnableMethod(), AuthEnableRequest.getDefaultInstance());

  private final World world;
  private final Chance chance;
  private final Rights rights;
  private final List<Step<?, ?>> setUp;
  private int done;
  private long unsure;
  private boolean gone;

  /** A request that may be repeated: its second execution changes nothing. */
  private record Step<Q, R>(MethodDescriptor<Q, R> method, Q request) {}

  Administrator(World world, Chance chance, Rights rights) {
    this.world = world;
    this.chance = chance;
    this.rights = rights;
    this.setUp =
        List.of(
            user(ROOT),
            role(ROOT, ROOT),
            user(GUEST),
            new Step<>(
                AuthGrpc.getRoleAddMethod(),
                AuthRoleAddRequest.newBuilder().setName(GUESTS).build()),
            role(GUEST, GUESTS),
            ENABLE);
  }

  private static Step<?, ?> user(String name) {
    var request =
        AuthUserAddRequest.newBuilder().setName(name).setPassword(Session.passwordOf(name)).build();
    return new Step<>(AuthGrpc.getUserAddMethod(), request);
  }

  private static Step<?, ?> role(String user, String role) {
    var request = AuthUserGrantRoleRequest.newBuilder().setUser(user).setRole(role).build();
    return new Step<>(AuthGrpc.getUserGrantRoleMethod(), request);
  }

  @Override
  public void begin() {
    if (done == setUp.size()) {
      world.count("clusters with users");
      world.session().renew();
      grant(1);
    } else {
      untilCertain(
          setUp.get(done),
          () -> {
            done++;
            begin();
          });
    }
  }

  @Override
  public void leave() {
    gone = true;
  }

  @Override
  public String describe() {
    return "administrator";
  }

  private void grant(long number) {
    long before = unsure;
    rights.beginsGrant(number);
    var permission =
        Permission.newBuilder().setKey(key(number)).setPermType(Permission.Type.READWRITE);
    var request =
        AuthRoleGrantPermissionRequest.newBuilder().setName(GUESTS).setPerm(permission).build();
    untilCertain(
        new Step<>(AuthGrpc.getRoleGrantPermissionMethod(), request),
        () -> {
          world.count("rights given");
          rights.granted(number);
          if (unsure > before) {
            rights.mayReturn(number);
          }
          pause(() -> revoke(number));
        });
  }

  private void revoke(long number) {
    rights.beginsRevoke(number);
    var request =
        AuthRoleRevokePermissionRequest.newBuilder().setRole(GUESTS).setKey(key(number)).build();
    untilCertain(
        new Step<>(AuthGrpc.getRoleRevokePermissionMethod(), request),
        () -> {
          world.count("rights taken away");
          rights.revoked(number);
          pause(() -> next(number + 1));
        });
  }

  private void next(long number) {
    if (chance.happens(OFF)) {
      turnOff(number);
    } else {
      grant(number);
    }
  }

  private void turnOff(long number) {
    long before = unsure;
    rights.opens();
    untilCertain(
        new Step<>(AuthGrpc.getAuthDisableMethod(), AuthDisableRequest.getDefaultInstance()),
        () -> {
          if (unsure > before) {
            rights.openAtAnyTime(); // an earlier call may yet take effect
          }
          world.count("authentication turned off");
          pause(() -> turnOn(number));
        });
  }

  private void turnOn(long number) {
    untilCertain(
        ENABLE,
        () -> {
          world.count("authentication turned on again");
          rights.closes();
          grant(number);
        });
  }

  private static ByteString key(long number) {
    return ByteString.copyFromUtf8(Rights.key(number));
  }

  private void pause(Runnable then) {
    later(chance.delay(world.settings().load().authNanos()), then);
  }

  private void later(long nanos, Runnable then) {
    if (!gone) {
      world.timeline().plan(nanos, World.CLIENTS, then);
    }
  }

  /** An error that says "already so" counts as success. */
  private <Q, R> void untilCertain(Step<Q, R> step, Runnable then) {
    var member = chance.oneOf(world.members()).life();
    if (member.isEmpty()) {
      later(RETRY_NANOS, () -> untilCertain(step, then));
      return;
    }
    new SimulatedCall<R>(
            world,
            member.get(),
            reply -> {
              boolean certain =
                  switch (reply) {
                    case Reply.Success<R> _ -> true;
                    case Reply.Refused<R> refused ->
                        refused.code() == StatusCode.FAILED_PRECONDITION || isOnAlready(refused);
                    case Reply.Silence<R> _ -> false;
                  };
              if (certain) {
                then.run();
              } else {
                boolean refused = reply instanceof Reply.Refused<R> why && why.isDefinite();
                unsure += refused ? 0 : 1;
                later(RETRY_NANOS, () -> untilCertain(step, then));
              }
            })
        .begin(step.method, step.request);
  }

  /** An earlier call enabled authentication and its answer was lost: now calls need a token. */
  private boolean isOnAlready(Reply.Refused<?> refused) {
    return done == setUp.size() - 1 && refused.isForWantOfAUser();
  }
}
