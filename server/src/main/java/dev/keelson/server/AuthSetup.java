package dev.keelson.server;

import dev.keelson.server.api.service.AuthDependencies;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.server.state.apply.LiveStore;
import dev.keelson.server.state.auth.PasswordWorker;
import dev.keelson.server.state.auth.Passwords;
import dev.keelson.server.state.auth.TokenSetting;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Puts together what authenticates callers. */
final class AuthSetup {
  private static final Logger log = LoggerFactory.getLogger(AuthSetup.class);
  private static final String PASSWORDS = "keelson-password";
  private static final int DEFAULT_COST = 10;
  private static final int MIN_COST = 4;
  private static final int MAX_COST = 31;

  private AuthSetup() {}

  /** The passwords' worker is the caller's to close. */
  static AuthDependencies open(ServerConfig.Auth config, LiveStore store, MemberEnvironment around)
      throws StartException {
    try {
      var machine = around.machine();
      var tokens = config.tokens().open(machine.clock(), machine.epochSeconds(), machine.random());
      store.auth().listen(tokens.follower());
      var passwords =
          new PasswordWorker(
              new Passwords(cost(config.bcryptCost()), machine.random()),
              cause -> around.events().memberFailed(PASSWORDS, cause),
              machine.workers().worker(PASSWORDS));
      return new AuthDependencies(store.auth().published(), tokens, passwords);
    } catch (TokenSetting.InvalidException e) {
      throw new StartException("--auth-token: " + e.getMessage(), e);
    }
  }

  /** AU11: a cost that bcrypt does not know becomes the default. */
  private static int cost(int wanted) {
    if (wanted >= MIN_COST && wanted <= MAX_COST) {
      return wanted;
    }
    log.warn("--bcrypt-cost={} is outside the range 4 to 31; using {}", wanted, DEFAULT_COST);
    return DEFAULT_COST;
  }
}
