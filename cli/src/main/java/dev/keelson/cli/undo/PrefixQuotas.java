package dev.keelson.cli.undo;

import com.google.protobuf.ByteString;
import dev.keelson.api.quota.PrefixUsage;
import dev.keelson.api.quota.QuotaRule;
import dev.keelson.api.quota.QuotaStatus;
import dev.keelson.cli.ctl.print.Escaped;
import dev.keelson.raft.Bytes;
import dev.keelson.server.state.quota.QuotaRegister;
import dev.keelson.server.state.quota.QuotaRules;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Adds up the writes of a plan for each prefix that has a size limit. */
final class PrefixQuotas {
  /** Members let existing keys grow beyond the byte limit by 10%. */
  private static final int GRACE_DIVISOR = 10;

  private final QuotaRules rules;
  private final Map<Account, Usage> usages = new LinkedHashMap<>();

  /** The patterns for which a prefix without a counter may still have keys. */
  private final Set<String> incomplete = new HashSet<>();

  private Optional<String> unchecked = Optional.empty();

  private record Account(String pattern, ByteString prefix) {}

  PrefixQuotas(List<QuotaStatus> quotas) {
    rules = new QuotaRules(quotas.stream().map(QuotaStatus::getRule).toList());
    for (QuotaStatus quota : quotas) {
      String pattern = quota.getRule().getPattern();
      if (quota.getCounting()) {
        incomplete.add(pattern);
        continue;
      }
      for (PrefixUsage used : quota.getPrefixesList()) {
        usages.put(new Account(pattern, used.getPrefix()), new Usage(quota.getRule(), used));
        if (used.getPrefix().isEmpty()) {
          incomplete.add(pattern);
        }
      }
    }
  }

  void add(Step step) {
    var match = rules.find(Bytes.wrap(step.key().toByteArray())).orElse(null);
    if (match == null || !rejectsBySize(match.rule())) {
      return;
    }
    var prefix = ByteString.copyFrom(match.prefix().toArray());
    var account = new Account(match.rule().getPattern(), prefix);
    Usage usage = usages.get(account);
    if (usage == null) {
      if (incomplete.contains(account.pattern()) || usages.size() >= QuotaRegister.MAX_COUNTERS) {
        unchecked =
            Optional.of(
                ("the quota %s was not checked, because its keys are still being counted or its"
                        + " prefixes share a counter")
                    .formatted(Escaped.line(account.pattern())));
        return;
      }
      usage = new Usage(match.rule(), PrefixUsage.newBuilder().setPrefix(prefix).build());
      usages.put(account, usage);
    }
    usage.add(step);
  }

  private static boolean rejectsBySize(QuotaRule rule) {
    return !rule.getWarnOnly() && (rule.getMaxKeys() > 0 || rule.getMaxBytes() > 0);
  }

  Optional<String> unchecked() {
    return unchecked;
  }

  /** Describes the first prefix that the result does not fit. */
  Optional<String> refusal(boolean atomic) {
    return usages.values().stream().flatMap(usage -> usage.refusal(atomic).stream()).findFirst();
  }

  /** The usage of one prefix, and the net effect of the plan on it. */
  private static final class Usage {
    private final QuotaRule rule;
    private final PrefixUsage used;
    private long addedKeys;
    private long addedBytes;
    private boolean anyAddsKey;
    private boolean anyAddsBytes;

    Usage(QuotaRule rule, PrefixUsage used) {
      this.rule = rule;
      this.used = used;
    }

    void add(Step step) {
      addedKeys += (step.wanted().exists() ? 1 : 0) - (step.found().exists() ? 1 : 0);
      addedBytes += step.addedBytes();
      anyAddsKey |= !step.found().exists();
      anyAddsBytes |= step.addedBytes() > 0;
    }

    /** One transaction counts by its net effect. Of several, any may contain only additions. */
    Optional<String> refusal(boolean atomic) {
      boolean addsKeys = atomic ? addedKeys > 0 : anyAddsKey;
      boolean addsBytes = atomic ? addedBytes > 0 : anyAddsBytes;
      long keys = used.getKeys() + addedKeys;
      long bytes = used.getBytes() + addedBytes;
      long grace = addsKeys ? 0 : rule.getMaxBytes() / GRACE_DIVISOR;
      if (addsKeys && rule.getMaxKeys() > 0 && keys > rule.getMaxKeys()) {
        return exceeded(keys, rule.getMaxKeys(), "keys");
      }
      if (addsBytes && rule.getMaxBytes() > 0 && bytes - grace > rule.getMaxBytes()) {
        return exceeded(bytes, rule.getMaxBytes(), "bytes");
      }
      return Optional.empty();
    }

    private Optional<String> exceeded(long result, long limit, String unit) {
      return Optional.of(
          "the plan would exceed a quota: prefix \"%s\" would use %d of %d %s (rule \"%s\"). %s"
              .formatted(
                  Escaped.line(used.getPrefix()),
                  result,
                  limit,
                  unit,
                  Escaped.line(rule.getPattern()),
                  QuotaForecast.REMEDY));
    }
  }
}
