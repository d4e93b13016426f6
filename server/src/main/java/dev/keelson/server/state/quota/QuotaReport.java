package dev.keelson.server.state.quota;

import com.google.protobuf.ByteString;
import dev.keelson.api.quota.QuotaStatus;
import dev.keelson.storage.mvcc.StoreContent;
import java.util.Comparator;
import java.util.List;

/** Reads the quotas with their usage from a view of the store, on any thread. */
public final class QuotaReport {
  private QuotaReport() {}

  /**
   * All rules, ordered by pattern, each with its fullest prefixes first.
   *
   * @param maxPrefixes the most prefixes for each rule
   */
  public static List<QuotaStatus> of(StoreContent content, int maxPrefixes) {
    return QuotaRecords.read(content).values().stream()
        .map(ledger -> status(ledger, maxPrefixes))
        .toList();
  }

  /** The rules of clients as of this time, ordered by client. */
  public static List<QuotaStatus> ofClients(StoreContent content, long epochMillis) {
    return QuotaRecords.clientRules(content).stream()
        .map(
            rule ->
                QuotaStatus.newBuilder()
                    .setRule(rule)
                    .setExpired(QuotaRules.isExpired(rule, epochMillis))
                    .build())
        .toList();
  }

  private static QuotaStatus status(Ledger ledger, int maxPrefixes) {
    var status =
        QuotaStatus.newBuilder()
            .setRule(ledger.rule)
            .setCounting(ledger.isCounting())
            .setPrefixCount(ledger.counters.size());
    ledger.counters.values().stream()
        .sorted(
            Comparator.comparingDouble(QuotaReport::fullness)
                .thenComparingLong(counter -> counter.bytes)
                .reversed()
                .thenComparing(counter -> counter.prefix))
        .limit(maxPrefixes)
        .forEach(
            counter ->
                status
                    .addPrefixesBuilder()
                    .setPrefix(ByteString.copyFrom(counter.prefix.toArray()))
                    .setKeys(counter.keys)
                    .setBytes(counter.bytes));
    return status.build();
  }

  private static double fullness(Counter counter) {
    var rule = counter.ledger.rule;
    return Math.max(
        ratio(counter.keys, rule.getMaxKeys()), ratio(counter.bytes, rule.getMaxBytes()));
  }

  /** Usage divided by its limit; 0 if the limit is not set. */
  public static double ratio(long used, long limit) {
    return limit == 0 ? 0 : (double) used / limit;
  }
}
