package dev.keelson.cli.ctl.print;

import dev.keelson.api.etcdserverpb.ResponseHeader;
import dev.keelson.api.quota.PrefixUsage;
import dev.keelson.api.quota.QuotaStatus;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;

/**
 * Quotas with a row for each prefix.
 *
 * @param title a first line in the simple format; empty for none
 */
public record QuotaAnswer(ResponseHeader header, List<QuotaStatus> quotas, String title)
    implements Answer {
  private static final List<String> HEADS =
      List.of("PATTERN", "PREFIX", "KEYS", "BYTES", "WRITE RATE", "READ RATE", "STATE");
  private static final List<String> BINARY_UNITS =
      List.of("B", "KiB", "MiB", "GiB", "TiB", "PiB", "EiB");
  private static final String NONE = "-";
  private static final int KIBIBYTE = 1 << 10;
  private static final int MEBIBYTE = 1 << 20;

  @Override
  public void simple(Output out) {
    if (!title.isEmpty()) {
      out.escapedLine(title);
    }
    if (quotas.isEmpty()) {
      out.line("No quotas are set.");
      return;
    }
    var rows = new ArrayList<>(List.of(HEADS));
    for (var quota : quotas) {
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
      out.line(
          "Prefixes not shown: " + hidden + ". Run `keelson quota list --limit=0` to see all.");
    }
  }

  private static List<String> row(QuotaStatus quota, String prefix, PrefixUsage usage) {
    var rule = quota.getRule();
    long maxBytes = rule.getMaxBytes();
    long readRate = rule.getReadBytesPerSecond();
    return List.of(
        Escaped.line(rule.getPattern()),
        prefix,
        usage.getKeys() + (rule.getMaxKeys() == 0 ? "" : " of " + rule.getMaxKeys()),
        size(usage.getBytes(), maxBytes) + (maxBytes == 0 ? "" : " of " + size(maxBytes, maxBytes)),
        rule.getWritesPerSecond() == 0 ? NONE : rule.getWritesPerSecond() + "/s",
        readRate == 0 ? NONE : size(readRate, readRate) + "/s",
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

  /** Uses the kind of unit in which the limit was probably typed. */
  private static String size(long bytes, long limit) {
    if (limit % 1000 == 0 && limit % MEBIBYTE != 0) {
      return Sizes.text(bytes);
    }
    double size = bytes;
    int unit = 0;
    for (; size >= KIBIBYTE; unit++) {
      size /= KIBIBYTE;
    }
    return String.format(Locale.ROOT, "%.1f", size).replace(".0", "")
        + " "
        + BINARY_UNITS.get(unit);
  }

  @Override
  public String json() {
    return JsonObject.escaped(
        json -> json.header(header).allObjects("quotas", quotas, QuotaAnswer::json));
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
    if (!prefix.isValidUtf8()) {
      json.text("prefix_base64", Base64.getEncoder().encodeToString(prefix.toByteArray()));
    }
    json.number("keys", usage.getKeys()).number("bytes", usage.getBytes());
  }
}
