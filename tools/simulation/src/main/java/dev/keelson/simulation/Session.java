package dev.keelson.simulation;

import dev.keelson.api.etcdserverpb.AuthGrpc;
import dev.keelson.api.etcdserverpb.AuthenticateRequest;
import dev.keelson.api.etcdserverpb.AuthenticateResponse;
import dev.keelson.server.api.call.Credentials;
import dev.keelson.simulation.SimulatedCall.Reply;
import java.util.Optional;

/** A user's token, and how to get another when the cluster no longer accepts it. */
final class Session {
  private static final String PASSWORD = "secret";

  private final World world;
  private final Chance chance;
  private final String user;
  private Optional<String> token = Optional.empty();
  private boolean asking;

  Session(World world, Chance chance, String user) {
    this.world = world;
    this.chance = chance;
    this.user = user;
  }

  static String passwordOf(String user) {
    return user + "-" + PASSWORD;
  }

  /** The token of this moment: a call uses the one its client had when it began. */
  Credentials credentials() {
    var present = token;
    return () -> present;
  }

  boolean isOpen() {
    return token.isPresent();
  }

  /** The token was refused: requests another, unless a request is under way. */
  void renew() {
    if (asking) {
      return;
    }
    var life = chance.oneOf(world.members()).life();
    life.ifPresent(this::logInAt);
  }

  void logInAt(MemberLife life) {
    asking = true;
    var request =
        AuthenticateRequest.newBuilder().setName(user).setPassword(passwordOf(user)).build();
    new SimulatedCall<AuthenticateResponse>(
            world,
            life,
            Credentials.NONE,
            reply -> {
              asking = false;
              if (reply instanceof Reply.Success<AuthenticateResponse>(var response)) {
                token = Optional.of(response.getToken());
                world.count("logins");
              }
            })
        .begin(AuthGrpc.getAuthenticateMethod(), request);
  }
}
