package dev.keelson.server.state.apply;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.keelson.api.command.Command;
import dev.keelson.api.command.VersionChange;
import dev.keelson.api.keys.KeyText;
import dev.keelson.api.net.ClientSelectors;
import dev.keelson.api.quota.ClientSelector;
import dev.keelson.api.quota.QuotaRule;
import dev.keelson.api.status.StatusCode;
import dev.keelson.raft.LogPosition;
import dev.keelson.server.cluster.version.FeatureLevel;
import dev.keelson.server.state.quota.QuotaRegister;
import dev.keelson.storage.mvcc.MvccStore;
import java.util.Comparator;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies changes of quotas. Quotas and a downgrade exclude each other, because a downgrade admits
 * members that would accept the writes that the other members reject.
 */
public final class QuotaCommands {
  public static final String NO_DOWNGRADE =
      "etcdserver: cannot downgrade while quotas are set, because older releases do not enforce"
          + " them; run `keelson quota list` and delete each quota first";

  private static final Logger log = LoggerFactory.getLogger(QuotaCommands.class);

  private final MvccStore store;
  private final QuotaRegister quotas;
  private final VersionRegister version;

  QuotaCommands(MvccStore store, QuotaRegister quotas, VersionRegister version) {
    this.store = store;
    this.quotas = quotas;
    this.version = version;
  }

  /** Sets the rules of a backup in a committed store, and counts all keys. */
  static void restore(MvccStore store, List<QuotaRule> rules) {
    if (rules.isEmpty()) {
      return;
    }
    var level =
        rules.stream().anyMatch(QuotaRule::hasClient)
            ? FeatureLevel.CLIENT_QUOTAS
            : FeatureLevel.QUOTAS;
    VersionRegister.load(store).recordUse(store, level.mark(Command.getDefaultInstance()));
    var quotas = QuotaRegister.load(store);
    // Newest first, so that no rule drops another one as expired.
    var newestFirst = Comparator.comparingLong(QuotaRule::getSetMillis).reversed();
    for (var rule : rules.stream().sorted(newestFirst).toList()) {
      var unused = quotas.set(store, rule);
    }
    while (quotas.isCounting()) {
      quotas.countStep(store, QuotaRegister.STEP_KEYS);
    }
    store.commitBatch(store.applied());
  }

  static ApplyResult rejection(String violation) {
    return new ApplyResult.Rejected(StatusCode.RESOURCE_EXHAUSTED, "etcdserver: " + violation);
  }

  /** The result of deleting a rule that does not exist. */
  public static ApplyResult.Rejected notFound(String pattern) {
    return new ApplyResult.Rejected(
        StatusCode.NOT_FOUND, "etcdserver: no quota has the pattern \"" + pattern + "\"");
  }

  /** The result of deleting the rule of a client that has none. */
  public static ApplyResult.Rejected notFound(ClientSelector client) {
    return new ApplyResult.Rejected(
        StatusCode.NOT_FOUND,
        "etcdserver: no quota has the client \"" + text(client) + "\"; run `keelson quota list`");
  }

  private static String text(ClientSelector client) {
    return KeyText.of(ClientSelectors.text(client).getBytes(UTF_8));
  }

  private static ApplyResult tooMany(QuotaRule rule) {
    return new ApplyResult.Rejected(
        StatusCode.FAILED_PRECONDITION,
        rule.hasClient()
            ? "etcdserver: too many quotas of clients, the limit is "
                + QuotaRegister.MAX_CLIENT_RULES
            : "etcdserver: too many quotas, the limit is "
                + QuotaRegister.MAX_RULES
                + "; a pattern such as /tenants/*/ covers many prefixes");
  }

  ApplyResult apply(Command command, LogPosition entry) {
    var change = command.getQuota();
    switch (change.getChangeCase()) {
      case SET -> {
        if (!quotas.set(store, change.getSet())) {
          return tooMany(change.getSet());
        }
        cancelDowngrade(command, entry);
        logSet(change.getSet());
      }
      case DELETE -> {
        if (!quotas.delete(store, change.getDelete())) {
          return notFound(change.getDelete());
        }
        log.info("quota deleted pattern=\"{}\"", KeyText.of(change.getDeleteBytes().toByteArray()));
      }
      case DELETE_CLIENT -> {
        if (!quotas.delete(store, change.getDeleteClient())) {
          return notFound(change.getDeleteClient());
        }
        log.info("quota deleted client=\"{}\"", text(change.getDeleteClient()));
      }
      case COUNT, CHANGE_NOT_SET -> {}
    }
    quotas.countStep(
        store, change.getStepKeys() > 0 ? change.getStepKeys() : QuotaRegister.STEP_KEYS);
    return new ApplyResult.QuotaDone(store.begin().commit(), quotas.isCounting());
  }

  private static void logSet(QuotaRule rule) {
    if (rule.hasClient()) {
      log.info(
          "quota set client=\"{}\" blocked={} writeRate={} readRate={} warnOnly={}"
              + " expiresMillis={}",
          text(rule.getClient()),
          rule.getBlocked(),
          rule.getWritesPerSecond(),
          rule.getReadBytesPerSecond(),
          rule.getWarnOnly(),
          rule.getExpiresMillis());
      return;
    }
    log.info(
        "quota set pattern=\"{}\" maxBytes={} maxKeys={} writeRate={} readRate={} warnOnly={}",
        KeyText.of(rule.getPatternBytes().toByteArray()),
        rule.getMaxBytes(),
        rule.getMaxKeys(),
        rule.getWritesPerSecond(),
        rule.getReadBytesPerSecond(),
        rule.getWarnOnly());
  }

  /**
   * A downgrade can overtake a rule that is already proposed. The rule wins, because the version
   * record may differ between members and so must not decide what a command does.
   */
  void cancelDowngrade(Command command, LogPosition entry) {
    if (version.current().isDowngrading()) {
      log.warn("cancelled the downgrade, because a concurrent change needs this release");
      var unused = changeVersion(VersionChange.newBuilder().setEndDowngrade(true).build(), entry);
      version.recordUse(store, command);
    }
  }

  ApplyResult changeVersion(VersionChange change, LogPosition entry) {
    return change.hasDowngradeTo() && !quotas.rules().isEmpty()
        ? new ApplyResult.Rejected(StatusCode.FAILED_PRECONDITION, NO_DOWNGRADE)
        : version.apply(store, change, entry.index(), store.begin().commit());
  }
}
