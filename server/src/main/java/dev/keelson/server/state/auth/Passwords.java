package dev.keelson.server.state.auth;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import at.favre.lib.crypto.bcrypt.BCrypt;
import at.favre.lib.crypto.bcrypt.LongPasswordStrategies;
import dev.keelson.raft.Invariant;
import dev.keelson.raft.RandomSource;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Computes and checks bcrypt hashes (AU11). Both are slow by design: not for a thread that must not
 * block. Thread-safe.
 */
public final class Passwords {
  /** bcrypt ignores what exceeds 72 bytes, so longer new passwords are refused (AU11). */
  private static final int MAX_BYTES = 72;

  /** Of which each has six bits; a point has none set. */
  private static final int SALT_AND_HASH_CHARACTERS = 22 + 31;

  private final int cost;
  private final RandomSource random;
  private final byte[] dummyHash;

  /**
   * @param cost bcrypt's, 4 to 31
   * @param random makes the salts
   */
  public Passwords(int cost, RandomSource random) {
    this.cost = cost;
    this.random = random;
    // Any valid text will do. The library, whose signed jar takes long to load, is not needed
    // before the first password: each start would wait for it.
    this.dummyHash =
        "$2a$%02d$%s".formatted(cost, ".".repeat(SALT_AND_HASH_CHARACTERS)).getBytes(ISO_8859_1);
  }

  public static boolean isTooLong(String password) {
    return password.getBytes(UTF_8).length > MAX_BYTES;
  }

  /** The hash in bcrypt's text form. The password must not be too long. */
  public String hash(String password) {
    return new String(hash(password.getBytes(UTF_8)), ISO_8859_1);
  }

  private byte[] hash(byte[] password) {
    var version = BCrypt.Version.VERSION_2A;
    return BCrypt.with(version, LongPasswordStrategies.strict(version))
        .hash(cost, salt(), password);
  }

  private byte[] salt() {
    return ByteBuffer.allocate(2 * Long.BYTES)
        .putLong(random.nextLong())
        .putLong(random.nextLong())
        .array();
  }

  /**
   * Whether the password has this hash, which may have any cost and any of bcrypt's forms. Only the
   * first 72 bytes count, because older etcd versions accepted longer passwords.
   */
  public boolean matches(String password, String hash) {
    if (hash.isEmpty()) {
      takeAsLong(password);
      return false;
    }
    return BCrypt.verifyer().verify(significant(password), hash.getBytes(ISO_8859_1)).verified;
  }

  private static byte[] significant(String password) {
    byte[] bytes = password.getBytes(UTF_8);
    return Arrays.copyOf(bytes, Math.min(bytes.length, MAX_BYTES));
  }

  /**
   * Spends the time of a check for a user that does not exist: the duration of an answer must not
   * tell.
   */
  public void takeAsLong(String password) {
    var result = BCrypt.verifyer().verify(significant(password), dummyHash);
    Invariant.check(
        result.validFormat,
        "the placeholder password hash is malformed: %s",
        result.formatErrorMessage);
  }
}
