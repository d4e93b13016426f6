package dev.keelson.client;

import dev.keelson.api.keys.EscapingLogger;
import dev.keelson.api.status.EtcdError;
import dev.keelson.api.status.StatusCode;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A permission that only some features of a recipe need. Applications need this class only to write
 * recipes of their own. This class is thread-safe.
 *
 * <p>After a denial, optional calls pause for a time that doubles from a second to a minute. They
 * therefore do not fill the audit log, and still notice a later grant.
 */
public final class KeyPermission {
  private static final long FIRST_PAUSE_NANOS = Duration.ofSeconds(1).toNanos();
  private static final long MAX_PAUSE_NANOS = Duration.ofMinutes(1).toNanos();

  private final Supplier<String> description;
  private final LongSupplier nanoTime;

  /** Zero unless the last call was denied. */
  private long pauseNanos;

  private long deniedAtNanos;
  private volatile @Nullable AccessDeniedException lastRequired;

  KeyPermission(Supplier<String> description, LongSupplier nanoTime) {
    this.description = description;
    this.nanoTime = nanoTime;
  }

  /** Returns the permission to read these keys or prefixes in the client's namespace. */
  public static KeyPermission read(KeelsonClient client, KeyRange... ranges) {
    return of("read", client, ranges);
  }

  /** Returns the permission to write these keys or prefixes in the client's namespace. */
  public static KeyPermission write(KeelsonClient client, KeyRange... ranges) {
    return of("write", client, ranges);
  }

  /** Returns the permission to read and write these keys or prefixes in the client's namespace. */
  public static KeyPermission readWrite(KeelsonClient client, KeyRange... ranges) {
    return of("readwrite", client, ranges);
  }

  private static KeyPermission of(String type, KeelsonClient client, KeyRange... ranges) {
    Namespace namespace = client.coordination().namespace();
    List<KeyRange> all = List.of(ranges);
    return new KeyPermission(
        () ->
            all.stream()
                .map(namespace::outward)
                .map(range -> (range.isSingle() ? "the key " : "the prefix ") + range.key())
                .collect(Collectors.joining(", ", type + " permission on ", "")),
        System::nanoTime);
  }

  /**
   * Runs calls that need this permission, also during a pause.
   *
   * @throws AccessDeniedException with a message that names this permission
   */
  public <T> T require(Supplier<T> calls) {
    try {
      T result = calls.get();
      reset();
      return result;
    } catch (AccessDeniedException e) {
      if (!isDenial(e)) {
        throw e;
      }
      recordDenial();
      var named = new AccessDeniedException(e.code(), e.getMessage() + ": the user needs " + this);
      named.initCause(e);
      lastRequired = named;
      throw named;
    }
  }

  /**
   * As {@link #require}, for calls that are retried in the background. During a pause, throws the
   * last exception again without a call.
   */
  public <T> T requireUnlessPaused(Supplier<T> calls) {
    AccessDeniedException last = lastRequired;
    if (last != null && !remainingPause().isZero()) {
      throw last;
    }
    return require(calls);
  }

  /** Runs calls that need this permission, or the alternative if they are denied or paused. */
  public <T> T ifGranted(Supplier<T> calls, Supplier<T> otherwise) {
    boolean isNew = false;
    if (remainingPause().isZero()) {
      try {
        T result = calls.get();
        reset();
        return result;
      } catch (AccessDeniedException e) {
        if (!isDenial(e)) {
          throw e;
        }
        isNew = recordDenial();
      }
    }
    try {
      T result = otherwise.get();
      if (isNew) {
        EscapingLogger.of(KeyPermission.class).log(Level.INFO, "continuing without {0}", this);
      }
      return result;
    } catch (AccessDeniedException e) {
      reset(); // another permission is missing, so the denial says nothing about this one
      throw e;
    }
  }

  /** Returns the refusal of a quota with the remark that this permission would avoid it. */
  public QuotaExceededException explain(QuotaExceededException refusal) {
    var named =
        new QuotaExceededException(
            refusal.code(),
            refusal.getMessage() + "; to continue under a full quota, the user needs " + this);
    named.initCause(refusal);
    return named;
  }

  /** Returns the time until {@link #ifGranted} tries its calls again, or zero. */
  public synchronized Duration remainingPause() {
    return pauseNanos == 0
        ? Duration.ZERO
        : Duration.ofNanos(Math.max(0, pauseNanos - (nanoTime.getAsLong() - deniedAtNanos)));
  }

  /** Returns whether this is the first denial. Denials during a pause do not extend it. */
  private synchronized boolean recordDenial() {
    boolean isFirst = pauseNanos == 0;
    if (remainingPause().isZero()) {
      pauseNanos = isFirst ? FIRST_PAUSE_NANOS : Math.min(2 * pauseNanos, MAX_PAUSE_NANOS);
      deniedAtNanos = nanoTime.getAsLong();
    }
    return isFirst;
  }

  private synchronized void reset() {
    pauseNanos = 0;
  }

  /** Returns whether a permission is missing, unlike after a failed login or a quota's block. */
  public static boolean isDenial(KeelsonException failure) {
    return failure.code() == StatusCode.PERMISSION_DENIED
        && String.valueOf(failure.getMessage()).contains(EtcdError.PERMISSION_DENIED.message());
  }

  @Override
  public String toString() {
    return description.get();
  }
}
