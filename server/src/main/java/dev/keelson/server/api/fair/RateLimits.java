package dev.keelson.server.api.fair;

import dev.keelson.api.keys.KeyText;
import dev.keelson.api.net.ClientSelectors;
import dev.keelson.api.quota.QuotaRule;
import dev.keelson.machine.time.Clock;
import dev.keelson.raft.Bytes;
import dev.keelson.server.api.fair.RateMeasures.Action;
import dev.keelson.server.api.fair.RateMeasures.Rate;
import dev.keelson.server.state.auth.Client;
import dev.keelson.server.state.quota.QuotaRules;
import dev.keelson.server.support.log.LogLimiter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The token buckets of the rate quotas on one member, one for each rate of a prefix or of a
 * client's rule. Thread-safe.
 */
public final class RateLimits {
  /** A call that would have to wait longer is rejected. */
  public static final long MAX_WAIT_NANOS = TokenBucket.SECOND_NANOS;

  /** Further prefixes of a pattern share one bucket. */
  static final int MAX_BUCKETS = 10_000;

  private static final Logger log = LoggerFactory.getLogger(RateLimits.class);

  private final Supplier<QuotaRules> rules;
  private final Clock clock;
  private final LongSupplier epochMillis;
  private final RateMeasures measures;
  private final LogLimiter limiter;
  private volatile Known known = new Known(QuotaRules.NONE, false, false);

  // Guarded by this.
  private final Map<Limit, TokenBucket> buckets = new HashMap<>();
  private long nextSweepNanos;

  private record Known(QuotaRules rules, boolean limitsWrites, boolean limitsReads) {}

  /**
   * One rate of one prefix. A changed rule makes a different limit, which starts with a full
   * bucket.
   *
   * @param perSecond 0 for a block
   * @param prefix empty for a client's rule, and for the bucket that further prefixes share
   * @param ofClient the rule, if it is that of a client
   */
  public record Limit(
      Rate rate,
      long perSecond,
      boolean warnOnly,
      String pattern,
      Bytes prefix,
      @Nullable QuotaRule ofClient) {
    private Limit withPrefix(Bytes other) {
      return new Limit(rate, perSecond, warnOnly, pattern, other, ofClient);
    }
  }

  /**
   * What happens to a call.
   *
   * @param waitNanos how long it must wait; empty if it is rejected
   * @param clientRule the rule of a client, if such a rule has rejected it
   */
  public record Decision(OptionalLong waitNanos, Optional<QuotaRule> clientRule) {}

  /** The cluster's clock only ends the rules of clients, whose expiry is a time of day. */
  public RateLimits(
      Supplier<QuotaRules> rules, Clock clock, LongSupplier epochMillis, RateMeasures measures) {
    this.epochMillis = epochMillis;
    this.rules = rules;
    this.clock = clock;
    this.measures = measures;
    this.limiter = new LogLimiter(clock);
    this.nextSweepNanos = clock.nanoTime();
  }

  /** Whether any quota may have this rate. Takes no lock. */
  public boolean hasAny(Rate rate) {
    var current = rules.get();
    var seen = known;
    if (!seen.rules.equals(current)) {
      seen = new Known(current, hasAny(current, Rate.WRITE), hasAny(current, Rate.READ));
      known = seen;
    }
    return rate == Rate.WRITE ? seen.limitsWrites : seen.limitsReads;
  }

  private static boolean hasAny(QuotaRules rules, Rate rate) {
    return !rules.clients().isEmpty()
        || rules.all().stream().anyMatch(rule -> perSecond(rule, rate) > 0);
  }

  private static long perSecond(QuotaRule rule, Rate rate) {
    return rate == Rate.WRITE ? rule.getWritesPerSecond() : rule.getReadBytesPerSecond();
  }

  /** The distinct limits that apply to these keys. Their prefixes share the keys' arrays. */
  public List<Limit> limitsOf(Rate rate, List<Bytes> keys) {
    var current = rules.get();
    if (keys.size() == 1) {
      var limit = limitOf(current, rate, keys.getFirst());
      return limit == null ? List.of() : List.of(limit);
    }
    var limits = new LinkedHashSet<Limit>();
    for (var key : keys) {
      var limit = limitOf(current, rate, key);
      if (limit != null) {
        limits.add(limit);
      }
    }
    return List.copyOf(limits);
  }

  /** The limits of the unexpired rules that select a client by its user or its certificate. */
  public List<Limit> limitsOf(Rate rate, Client client, Optional<String> certificateName) {
    var limits = new ArrayList<Limit>(0);
    for (var rule : rules.get().clients()) {
      long perSecond = perSecond(rule, rate);
      if ((rule.getBlocked() || perSecond > 0)
          && (ClientSelectors.matches(rule.getClient(), client.name(), client.address())
              || ClientSelectors.matches(
                  rule.getClient(), certificateName.orElse(""), client.address()))
          && !QuotaRules.isExpired(rule, epochMillis.getAsLong())) {
        limits.add(new Limit(rate, perSecond, rule.getWarnOnly(), "", Bytes.EMPTY, rule));
      }
    }
    return limits;
  }

  /** Whether any rule is that of a client. Takes no lock. */
  public boolean limitsClients() {
    return !rules.get().clients().isEmpty();
  }

  private static @Nullable Limit limitOf(QuotaRules rules, Rate rate, Bytes key) {
    var match = rules.find(key).orElse(null);
    if (match == null || perSecond(match.rule(), rate) == 0) {
      return null;
    }
    var rule = match.rule();
    return new Limit(
        rate, perSecond(rule, rate), rule.getWarnOnly(), rule.getPattern(), match.prefix(), null);
  }

  /**
   * Decides about a call. A write takes one token from each bucket unless it is rejected. A read
   * only waits until earlier reads are paid for.
   *
   * @param maxWaitNanos at most {@link #MAX_WAIT_NANOS}
   */
  public Decision admit(List<Limit> limits, long maxWaitNanos, Client client) {
    var exceeded = new ArrayList<Limit>(0);
    long wait = reserve(limits, maxWaitNanos, exceeded);
    boolean rejected = wait > maxWaitNanos;
    if (!exceeded.isEmpty()) {
      var first = exceeded.getFirst();
      var enforced = rejected ? Action.REJECTED : Action.DELAYED;
      report(first, first.warnOnly ? Action.WARNED : enforced, client);
    }
    return rejected
        ? new Decision(OptionalLong.empty(), Optional.ofNullable(exceeded.getFirst().ofClient))
        : new Decision(OptionalLong.of(wait), Optional.empty());
  }

  /** Returns the longest enforced wait, and puts its limit first in {@code exceeded}. */
  private synchronized long reserve(List<Limit> limits, long maxWaitNanos, List<Limit> exceeded) {
    long now = clock.nanoTime();
    long longest = 0;
    var found = new TokenBucket[limits.size()];
    for (int i = 0; i < found.length; i++) {
      var limit = limits.get(i);
      long wait = Long.MAX_VALUE;
      if (limit.perSecond > 0) {
        found[i] = bucket(limit, now);
        wait = found[i].nanosUntil(limit.rate == Rate.WRITE ? 1 : 0, now);
      }
      if (wait > longest && !limit.warnOnly) {
        longest = wait;
        exceeded.addFirst(limit);
      } else if (wait > 0) {
        exceeded.add(limit);
      }
    }
    for (int i = 0; i < found.length && longest <= maxWaitNanos; i++) {
      if (limits.get(i).rate == Rate.WRITE && limits.get(i).perSecond > 0) {
        take(limits.get(i), found[i], 1, now);
      }
    }
    return longest;
  }

  /** Charges what a read has cost: all of it to its client, and equal parts to its prefixes. */
  public synchronized void chargeRead(List<Limit> limits, long bytes) {
    long now = clock.nanoTime();
    long prefixes = limits.stream().filter(limit -> limit.ofClient == null).count();
    for (var limit : limits) {
      if (limit.perSecond > 0) {
        long share = limit.ofClient == null ? Math.ceilDiv(bytes, prefixes) : bytes;
        take(limit, bucket(limit, now), share, now);
      }
    }
  }

  private static void take(Limit limit, TokenBucket bucket, long tokens, long nowNanos) {
    bucket.take(tokens, nowNanos);
    if (limit.warnOnly) {
      bucket.forgive(nowNanos); // the warnings end soon after the excess does
    }
  }

  private TokenBucket bucket(Limit limit, long nowNanos) {
    var bucket = buckets.get(limit);
    if (bucket != null) {
      return bucket;
    }
    if (buckets.size() >= MAX_BUCKETS && nowNanos - nextSweepNanos >= 0) {
      buckets.values().removeIf(idle -> idle.isFull(nowNanos));
      nextSweepNanos = nowNanos + TokenBucket.SECOND_NANOS / 10;
    }
    return buckets.computeIfAbsent(
        limit.withPrefix(
            buckets.size() < MAX_BUCKETS ? Bytes.wrap(limit.prefix.toArray()) : Bytes.EMPTY),
        unused -> new TokenBucket(limit.perSecond, nowNanos));
  }

  synchronized int buckets() {
    return buckets.size();
  }

  /** The error for a prefix must be etcd's exact string, so the log has the details. */
  private void report(Limit limit, Action action, Client client) {
    measures.count(limit.rate, action);
    if (action == Action.REJECTED) {
      measures.rejected(limit, epochMillis.getAsLong());
    }
    var rate = limit.rate == Rate.WRITE ? "write" : "read";
    var rule = limit.ofClient;
    if (rule != null) {
      limiter
          .admit("client" + rate + action)
          .ifPresent(
              suppressed ->
                  log.warn(
                      "client quota exceeded rule=\"{}\" request={} action={} client=\"{}\""
                          + " suppressed={}",
                      text(ClientSelectors.text(rule.getClient())),
                      rate,
                      action.name().toLowerCase(Locale.ROOT),
                      text(client.toString()),
                      suppressed));
      return;
    }
    limiter
        .admit(rate + action)
        .ifPresent(
            suppressed ->
                log.warn(
                    "{} rate quota exceeded prefix=\"{}\" pattern=\"{}\" limit={}{} action={}"
                        + " client=\"{}\" suppressed={}",
                    rate,
                    KeyText.of(limit.prefix.toArray()),
                    text(limit.pattern),
                    limit.perSecond,
                    limit.rate == Rate.WRITE ? "/s" : "B/s",
                    action.name().toLowerCase(Locale.ROOT),
                    text(client.toString()),
                    suppressed));
  }

  private static String text(String unescaped) {
    return KeyText.of(unescaped.getBytes(StandardCharsets.UTF_8));
  }
}
