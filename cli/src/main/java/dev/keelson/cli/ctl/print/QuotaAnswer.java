package dev.keelson.cli.ctl.print;

import dev.keelson.api.etcdserverpb.ResponseHeader;
import dev.keelson.api.net.ClientSelectors;
import dev.keelson.api.quota.PrefixUsage;
import dev.keelson.api.quota.QuotaRule;
import dev.keelson.api.quota.QuotaStatus;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * Quotas with a row for each prefix or client.
 *
 * @param title a first line in the simple format; empty for none
 * @param listAll the command that shows all prefixes
 */
public record QuotaAnswer(
    ResponseHeader header, List<QuotaStatus> quotas, String title, String listAll)
    implements Answer {
  private static final List<String> HEADS =
      List.of("PATTERN", "PREFIX", "KEYS", "BYTES", "WRITE RATE", "READ RATE", "STATE");
  private static final List<String> CLIENT_HEADS =
      List.of("CLIENT", "WRITE RATE", "READ RATE", "EXPIRES", "STATE");
  private static final String NONE = "-";

  @Override
  public void simple(Output out) {
    if (!title.isEmpty()) {
      out.escapedLine(title);
    }
    if (quotas.isEmpty()) {
      out.line("No quotas are set.");
    }
    if (!select(false).isEmpty()) {
      printPrefixes(out);
      out.text(select(true).isEmpty() ? "" : "\n");
    }
    if (!select(true).isEmpty()) {
      var rows = new ArrayList<>(List.of(CLIENT_HEADS));
      select(true).forEach(quota -> rows.add(clientRow(quota)));
      Columns.print(out, rows);
    }
  }

  private List<QuotaStatus> select(boolean ofClients) {
    return quotas.stream().filter(quota -> quota.getRule().hasClient() == ofClients).toList();
  }

  private static List<String> clientRow(QuotaStatus quota) {
    var rule = quota.getRule();
    long expires = rule.getExpiresMillis();
    String state = rule.getBlocked() ? "blocked" : "limited";
    return List.of(
        Escaped.line(ClientSelectors.text(rule.getClient())),
        writeRate(rule),
        readRate(rule),
        expires == 0 ? "never" : Instant.ofEpochMilli(expires).toString(),
        quota.getExpired() ? "expired" : state + (rule.getWarnOnly() ? ", warn only" : ""));
  }

  private static String writeRate(QuotaRule rule) {
    return rule.getWritesPerSecond() == 0 ? NONE : rule.getWritesPerSecond() + "/s";
  }

  private static String readRate(QuotaRule rule) {
    return rule.getReadBytesPerSecond() == 0
        ? NONE
        : Sizes.binary(rule.getReadBytesPerSecond()) + "/s";
  }

  private void printPrefixes(Output out) {
    var rows = new ArrayList<>(List.of(HEADS));
    for (var quota : select(false)) {
      if (quota.getPrefixesCount() == 0) {
        rows.add(row(quota, NONE, PrefixUsage.getDefaultInstance()));
      }
      for (var usage : quota.getPrefixesList()) {
        var prefix = usage.getPrefix();
        rows.add(row(quota, prefix.isEmpty() ? "(shared counter)" : Escaped.line(prefix), usage));
      }
    }
    Columns.print(out, rows);
    int hidden =
        quotas.stream().mapToInt(one -> one.getPrefixCount() - one.getPrefixesCount()).sum();
    if (hidden > 0) {
      out.line("Prefixes not shown: " + hidden + ". Run " + listAll + " to see all.");
    }
  }

  private static List<String> row(QuotaStatus quota, String prefix, PrefixUsage usage) {
    var rule = quota.getRule();
    long maxBytes = rule.getMaxBytes();

    return List.of(
        Escaped.line(rule.getPattern()),
        prefix,
        usage.getKeys() + (rule.getMaxKeys() == 0 ? "" : " of " + rule.getMaxKeys()),
        Sizes.binary(usage.getBytes()) + (maxBytes == 0 ? "" : " of " + Sizes.binary(maxBytes)),
        writeRate(rule),
        readRate(rule),
        state(quota, usage) + (rule.getWarnOnly() ? ", warn only" : ""));
  }

  private static String state(QuotaStatus quota, PrefixUsage usage) {
    var rule = quota.getRule();
    if (quota.getCounting()) {
      return "counting, size not enforced yet";
    }
    if (rule.getMaxKeys() == 0 && rule.getMaxBytes() == 0) {
      return "no size limit";
    }
    return (long)
            Math.max(
                percent(usage.getKeys(), rule.getMaxKeys()),
                percent(usage.getBytes(), rule.getMaxBytes()))
        + "% full";
  }

  private static double percent(long used, long limit) {
    return limit == 0 ? 0 : 100.0 * used / limit;
  }

  @Override
  public String json() {
    return JsonObject.escaped(
        json ->
            json.header(header)
                .allObjects("quotas", select(false), QuotaAnswer::json)
                .objects("client_quotas", select(true), QuotaAnswer::clientJson));
  }

  private static void clientJson(JsonObject json, QuotaStatus quota) {
    var rule = quota.getRule();
    json.text("client", ClientSelectors.text(rule.getClient()))
        .text("name", rule.getClient().getName())
        .text("address", rule.getClient().getAddress())
        .raw("blocked", Boolean.toString(rule.getBlocked()))
        .number("writes_per_second", rule.getWritesPerSecond())
        .number("read_bytes_per_second", rule.getReadBytesPerSecond())
        .raw("warn_only", Boolean.toString(rule.getWarnOnly()))
        .number("set_millis", rule.getSetMillis())
        .number("expires_millis", rule.getExpiresMillis())
        .raw("expired", Boolean.toString(quota.getExpired()));
  }

  private static void json(JsonObject json, QuotaStatus quota) {
    var rule = quota.getRule();
    json.text("pattern", rule.getPattern())
        .number("max_bytes", rule.getMaxBytes())
        .number("max_keys", rule.getMaxKeys())
        .number("writes_per_second", rule.getWritesPerSecond())
        .number("read_bytes_per_second", rule.getReadBytesPerSecond())
        .raw("warn_only", Boolean.toString(rule.getWarnOnly()))
        .raw("counting", Boolean.toString(quota.getCounting()))
        .raw("prefix_count", Integer.toString(quota.getPrefixCount()))
        .allObjects("prefixes", quota.getPrefixesList(), QuotaAnswer::prefixJson);
  }

  private static void prefixJson(JsonObject json, PrefixUsage usage) {
    var prefix = usage.getPrefix();
    json.raw("prefix", JsonObject.quoted(prefix.toStringUtf8()));
    json.number("keys", usage.getKeys())
        .number("bytes", usage.getBytes())
        .keyForms("prefix", prefix);
  }
}
