package dev.keelson.tls;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Runs the DNS lookups that check a caller's address. A handshake waits only briefly for them, so
 * that a slow name server blocks no other handshake. A slow lookup continues, and the caller's next
 * handshake uses its result. Thread-safe.
 */
final class CallerLookups {
  private static final int MAX_LOOKUPS = 16;
  private static final long KEPT_NANOS = TimeUnit.SECONDS.toNanos(30);

  private final long patienceNanos;
  private final LongSupplier nanoTime;

  /** Those in progress, and the results that came too late. Guarded by this. */
  private final Map<String, Lookup> lookups = new HashMap<>();

  private static final class Lookup {
    final CompletableFuture<Boolean> result = new CompletableFuture<>();
    volatile long changedAt;
    volatile boolean isLate;
  }

  CallerLookups(Duration patience, LongSupplier nanoTime) {
    this.patienceNanos = patience.toNanos();
    this.nanoTime = nanoTime;
  }

  CallerLookups() {
    this(Duration.ofSeconds(2), System::nanoTime);
  }

  /**
   * Returns the result of the check.
   *
   * @param subject what is looked up, for the message; equal subjects share a lookup
   * @throws CertificateRejection if there is no result yet
   */
  boolean check(String subject, BooleanSupplier check) throws CertificateRejection {
    var lookup = find(subject, check);
    try {
      return lookup.result.get(lookup.isLate ? 0 : patienceNanos, TimeUnit.NANOSECONDS);
    } catch (TimeoutException e) {
      lookup.isLate = true;
      throw new CertificateRejection(
          "the DNS lookup of " + subject + " is slow; a later connection will use its result");
    } catch (ExecutionException e) {
      throw new CertificateRejection("the DNS lookup of " + subject + " failed: " + e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CertificateRejection("the DNS lookup of " + subject + " was interrupted");
    }
  }

  @SuppressWarnings("IllegalCatch") // the JVM reports a thread that cannot start with this error
  private synchronized Lookup find(String subject, BooleanSupplier check)
      throws CertificateRejection {
    long now = nanoTime.getAsLong();
    lookups
        .values()
        .removeIf(one -> one.result.isDone() && (!one.isLate || now - one.changedAt > KEPT_NANOS));
    var known = lookups.get(subject);
    if (known != null) {
      return known;
    }
    if (lookups.values().stream().filter(one -> !one.result.isDone()).count() >= MAX_LOOKUPS) {
      throw new CertificateRejection(MAX_LOOKUPS + " slow DNS lookups are in progress");
    }
    var lookup = new Lookup();
    try {
      var unused =
          lookup.result.completeAsync(
              () -> {
                boolean passes = check.getAsBoolean();
                lookup.changedAt = nanoTime.getAsLong();
                return passes;
              },
              CallerLookups::startThread);
    } catch (OutOfMemoryError e) {
      throw new CertificateRejection("failed to start a DNS lookup: " + e.getMessage());
    }
    lookups.put(subject, lookup);
    return lookup;
  }

  private static void startThread(Runnable task) {
    var thread = new Thread(task, "keelson-tls-lookup");
    thread.setDaemon(true);
    thread.start();
  }
}
