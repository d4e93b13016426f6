package dev.keelson.server.state.auth;

import dev.keelson.api.status.EtcdError;
import dev.keelson.raft.Bytes;
import dev.keelson.storage.mvcc.KeyInterval;
import dev.keelson.storage.mvcc.KeyRange;
import java.util.List;
import java.util.Optional;

/**
 * One caller's permissions on keys. Each check returns the reason of a refusal; empty if it is
 * allowed.
 */
public final class KeyPermissions {
  /** For administrators, for members, and while authentication is off. */
  static final KeyPermissions EVERYTHING =
      new KeyPermissions(Optional.empty(), Rights.of(true, List.of()));

  private static final Bytes OPEN_END = Bytes.wrap(new byte[1]);

  private final Optional<EtcdError> refusal;
  private final Rights rights;

  private KeyPermissions(Optional<EtcdError> refusal, Rights rights) {
    this.refusal = refusal;
    this.rights = rights;
  }

  static KeyPermissions nothing(EtcdError why) {
    return new KeyPermissions(Optional.of(why), Rights.of(false, List.of()));
  }

  static KeyPermissions of(Rights rights) {
    return new KeyPermissions(Optional.empty(), rights);
  }

  /** Whether every key is allowed: the keys of a lease need not be looked up then. */
  public boolean isUnlimited() {
    return refusal.isEmpty() && rights.isRoot();
  }

  /** Why the caller has no permissions at all, such as a missing or outdated login. */
  public Optional<EtcdError> refusal() {
    return refusal;
  }

  /** The readable keys, as ascending intervals that do not touch. */
  public List<KeyInterval> readable() {
    return rights.readable();
  }

  public Optional<EtcdError> mayRead(Bytes key, Bytes rangeEnd) {
    return refusal.isPresent() ? refusal : denyUnless(rights.mayRead(key, rangeEnd));
  }

  public Optional<EtcdError> mayRead(KeyRange range) {
    return switch (range) {
      case KeyRange.Single(Bytes key) -> mayRead(key, Bytes.EMPTY);
      case KeyRange.HalfOpen(Bytes from, Bytes to) -> mayRead(from, to);
      case KeyRange.From(Bytes from) -> mayRead(from, OPEN_END);
    };
  }

  public Optional<EtcdError> mayWrite(Bytes key, Bytes rangeEnd) {
    return refusal.isPresent() ? refusal : denyUnless(rights.mayWrite(key, rangeEnd));
  }

  /** Whether all of these keys may be read; true for none. */
  public Optional<EtcdError> mayReadAll(Iterable<Bytes> keys) {
    for (var key : keys) {
      var error = mayRead(key, Bytes.EMPTY);
      if (error.isPresent()) {
        return error;
      }
    }
    return Optional.empty();
  }

  /** Whether all of these keys may be written; true for none. */
  public Optional<EtcdError> mayWriteAll(Iterable<Bytes> keys) {
    for (var key : keys) {
      var error = mayWrite(key, Bytes.EMPTY);
      if (error.isPresent()) {
        return error;
      }
    }
    return Optional.empty();
  }

  private static Optional<EtcdError> denyUnless(boolean allowed) {
    return allowed ? Optional.empty() : Optional.of(EtcdError.PERMISSION_DENIED);
  }
}
