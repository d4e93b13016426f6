package dev.keelson.cli.usage;

import static dev.keelson.cli.usage.Reports.number;

import dev.keelson.api.usage.KeySize;
import dev.keelson.api.usage.Space;
import dev.keelson.api.usage.StoreUsage;
import dev.keelson.api.usage.UsageResponse;
import dev.keelson.cli.ctl.print.Escaped;
import dev.keelson.cli.ctl.print.JsonObject;
import dev.keelson.cli.ctl.print.Sizes;
import dev.keelson.server.maintenance.diagnosis.Growth;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** The output of {@code du}. */
record DuReport(UsageResponse usage, boolean fromFile, boolean withKeys) {
  private static final long MAX_FORECAST_SECONDS = Duration.ofDays(30).toSeconds();

  static long bytes(Space space) {
    return space.getLiveBytes() + space.getHistoryBytes();
  }

  List<String> lines() {
    var lines = new ArrayList<String>();
    String prefix = Escaped.line(usage.getTotal().getPrefix());
    if (bytes(usage.getTotal()) == 0) {
      lines.add(prefix.isEmpty() ? "No keys." : "No keys under " + prefix);
    } else {
      lines.addAll(Reports.table(rows(prefix)));
    }
    if (withKeys) {
      addKeys(lines, "LARGEST KEYS", usage.getLargestKeysList());
      addKeys(lines, "MOST REWRITTEN KEYS", usage.getMostRewrittenKeysList());
    }
    lines.add("");
    lines.add(origin());
    if (bytes(usage.getTotal()) > 0) {
      lines.add("Sizes are stored sizes: values, keys and the overhead of each version.");
    }
    if (usage.getRestricted()) {
      lines.add("Only the keys that you may read are counted.");
    }
    if (usage.hasStore()) {
      lines.add(store(usage.getStore()));
    }
    return lines;
  }

  private List<List<String>> rows(String prefix) {
    var rows = new ArrayList<List<String>>();
    long seconds = usage.getGrowthSeconds();
    String growth = seconds == 0 ? "GROWTH" : "GROWTH/" + Reports.period(seconds);
    rows.add(List.of("KEYS", "LIVE", "HISTORY", growth, "PREFIX"));
    usage.getChildrenList().forEach(one -> rows.add(row(one, Escaped.line(one.getPrefix()))));
    long others = usage.getOtherChildren();
    if (others > 0) {
      rows.add(row(usage.getOthers(), "(" + others + " more; list them with --all)"));
    }
    if (bytes(usage.getDirect()) > 0) {
      rows.add(row(usage.getDirect(), "(keys without a child prefix)"));
    }
    rows.add(row(usage.getTotal(), prefix.isEmpty() ? "total" : "total of " + prefix));
    return rows;
  }

  private static List<String> row(Space space, String name) {
    long growth = space.getGrowthBytes();
    String sign = growth == 0 ? "" : growth > 0 ? "+" : "-";
    return List.of(
        Long.toString(space.getKeys()),
        Sizes.binary(space.getLiveBytes()),
        Sizes.binary(space.getHistoryBytes()),
        space.hasGrowthBytes() ? sign + Sizes.binary(Math.abs(growth)) : "-",
        name);
  }

  private static void addKeys(List<String> lines, String title, List<KeySize> keys) {
    if (keys.isEmpty()) {
      return;
    }
    var rows = new ArrayList<List<String>>();
    rows.add(List.of("LIVE", "WRITES", title));
    for (var key : keys) {
      String name = Escaped.line(key.getKey()) + (key.getTruncated() ? "..." : "");
      rows.add(List.of(Sizes.binary(key.getLiveBytes()), Long.toString(key.getVersion()), name));
    }
    lines.add("");
    lines.addAll(Reports.table(rows));
  }

  private String origin() {
    if (fromFile) {
      return "Snapshot at revision " + usage.getRevision() + ".";
    }
    long current = usage.getHeader().getRevision();
    long age = Duration.ofMillis(usage.getAgeMillis()).toSeconds();
    return "Counted at revision "
        + usage.getRevision()
        + (age == 0 ? ", just now" : ", " + Reports.period(age) + " ago")
        + (current > usage.getRevision() ? "; the store is now at revision " + current : "")
        + ".";
  }

  private static String store(StoreUsage store) {
    var line = new StringBuilder("The store uses ").append(Sizes.binary(store.getStoredBytes()));
    if (store.getQuotaBytes() > 0) {
      line.append(" of its quota of ").append(Sizes.binary(store.getQuotaBytes()));
    }
    if (store.hasForecast()) {
      var forecast = store.getForecast();
      line.append(" and grows by ").append(Sizes.binary(forecast.getBytesPerHour()));
      line.append(" per hour");
      long seconds = forecast.getSecondsUntilFull();
      if (seconds > 0 && seconds < MAX_FORECAST_SECONDS) {
        line.append(". It will be full in about ").append(Growth.time(seconds));
      }
    }
    return line.append('.').toString();
  }

  String json() {
    return JsonObject.escaped(
        json -> {
          Reports.key(json, "prefix", usage.getTotal().getPrefix());
          number(json, "revision", usage.getRevision());
          number(json, "age_millis", usage.getAgeMillis());
          number(json, "growth_seconds", usage.getGrowthSeconds());
          json.raw("restricted", Boolean.toString(usage.getRestricted()));
          json.raw("total", JsonObject.escaped(total -> figures(total, usage.getTotal())));
          json.allObjects("children", usage.getChildrenList(), DuReport::child);
          number(json, "other_children", usage.getOtherChildren());
          json.raw("others", JsonObject.escaped(others -> figures(others, usage.getOthers())));
          json.raw("direct", JsonObject.escaped(direct -> figures(direct, usage.getDirect())));
          if (withKeys) {
            json.allObjects("largest_keys", usage.getLargestKeysList(), DuReport::key);
            json.allObjects("most_rewritten_keys", usage.getMostRewrittenKeysList(), DuReport::key);
          }
          if (usage.hasStore()) {
            json.raw("store", JsonObject.escaped(this::storeFields));
          }
        });
  }

  private static void child(JsonObject json, Space space) {
    Reports.key(json, "prefix", space.getPrefix());
    figures(json, space);
  }

  private static void figures(JsonObject json, Space space) {
    number(json, "keys", space.getKeys());
    number(json, "live_bytes", space.getLiveBytes());
    number(json, "history_bytes", space.getHistoryBytes());
    if (space.hasGrowthBytes()) {
      number(json, "growth_bytes", space.getGrowthBytes());
    }
  }

  private static void key(JsonObject json, KeySize key) {
    Reports.key(json, "key", key.getKey());
    json.raw("truncated", Boolean.toString(key.getTruncated()));
    number(json, "live_bytes", key.getLiveBytes());
    number(json, "version", key.getVersion());
  }

  private void storeFields(JsonObject json) {
    var store = usage.getStore();
    number(json, "stored_bytes", store.getStoredBytes());
    number(json, "quota_bytes", store.getQuotaBytes());
    if (store.hasForecast()) {
      var forecast = store.getForecast();
      number(json, "growth_bytes_per_hour", forecast.getBytesPerHour());
      Reports.key(json, "growing_prefix", forecast.getPrefix());
      if (forecast.hasSecondsUntilFull()) {
        number(json, "seconds_until_full", forecast.getSecondsUntilFull());
      }
    }
  }
}
