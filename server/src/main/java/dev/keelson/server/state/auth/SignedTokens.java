package dev.keelson.server.state.auth;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonObject;
import dev.keelson.api.status.EtcdError;
import java.security.GeneralSecurityException;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Signed tokens (JWT), checked as etcd 3.7 checks them. They contain the user, the revision of
 * users and roles, and optionally the period in which they are valid (AU31). No member stores a
 * token or the result of its check. The period refers to the wall clock, which all members share.
 */
final class SignedTokens implements Tokens {
  private final SignMethod method;
  private final SigningKeys keys;
  private final long ttlSeconds;
  private final LongSupplier epochSeconds;

  SignedTokens(SignMethod method, SigningKeys keys, long ttlSeconds, LongSupplier epochSeconds) {
    this.method = method;
    this.keys = keys;
    this.ttlSeconds = ttlSeconds;
    this.epochSeconds = epochSeconds;
  }

  @Override
  public Verdict judge(String token, AuthState state, long appliedIndex) {
    return callerOf(token).<Verdict>map(Verdict.Known::new).orElseGet(Verdict.Unknown::new);
  }

  private Optional<Caller.User> callerOf(String token) {
    var parts = token.split("\\.", -1);
    if (parts.length != 3 || token.contains("=")) { // Java's decoder would accept padding
      return Optional.empty();
    }
    try {
      byte[] signed = (parts[0] + "." + parts[1]).getBytes(UTF_8);
      byte[] signature = Base64.getUrlDecoder().decode(parts[2]);
      // Before anything is read from the token. The method must be the configured one, whatever the
      // header says.
      if (!method.verify(keys.verifying(), signed, signature)
          || !method.text().equals(fields(parts[0]).get("alg"))) {
        return Optional.empty();
      }
      return caller(fields(parts[1]));
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  /** etcd checks no other claim, and treats a time of 0 as absent. */
  private Optional<Caller.User> caller(Map<String, Object> claims) {
    long now = epochSeconds.getAsLong();
    return claims.get("username") instanceof String user
            && claims.get("revision") instanceof Double revision
            && claims.getOrDefault("exp", 0.0) instanceof Double end
            && claims.getOrDefault("nbf", 0.0) instanceof Double start
            && (end == 0 || end.longValue() > now)
            && start.longValue() <= now
        ? Optional.of(new Caller.User(user, revision.longValue()))
        : Optional.empty();
  }

  private static Map<String, Object> fields(String base64) {
    return TokenJson.parse(new String(Base64.getUrlDecoder().decode(base64), UTF_8));
  }

  @Override
  public Issue issue(String user, long revision) {
    if (keys.signing().isEmpty()) {
      return new Issue.Refused(EtcdError.VERIFY_ONLY);
    }
    var header = new JsonObject();
    header.addProperty("alg", method.text());
    header.addProperty("typ", "JWT");
    var claims = new JsonObject();
    claims.addProperty("username", user);
    claims.addProperty("revision", revision);
    claims.addProperty("exp", epochSeconds.getAsLong() + ttlSeconds);
    var signed =
        base64(header.toString().getBytes(UTF_8)) + "." + base64(claims.toString().getBytes(UTF_8));
    try {
      byte[] signature = method.sign(keys.signing().get(), signed.getBytes(UTF_8));
      return new Issue.Ready(signed + "." + base64(signature));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("failed to sign a token with a validated key", e);
    }
  }

  private static String base64(byte[] bytes) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }

  @Override
  public TokenFollower follower() {
    return new TokenFollower.Ignored();
  }
}
