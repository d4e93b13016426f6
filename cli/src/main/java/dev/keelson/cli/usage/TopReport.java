package dev.keelson.cli.usage;

import dev.keelson.api.usage.ClientLoad;
import dev.keelson.api.usage.ClientsResponse;
import dev.keelson.api.usage.KeyLoad;
import dev.keelson.api.usage.Load;
import dev.keelson.api.usage.MemberLoad;
import dev.keelson.api.usage.SlowCall;
import dev.keelson.cli.ctl.print.Escaped;
import dev.keelson.cli.ctl.print.JsonObject;
import dev.keelson.cli.ctl.print.Sizes;
import dev.keelson.server.state.auth.Client;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** The output of {@code top}. */
record TopReport(ClientsResponse load) {
  private static final List<String> HEADS =
      List.of("CALLS/s", "WRITES/s", "REFUSED/s", "IN/s", "OUT/s", "LATENCY");

  /** Fixed, so that the columns stay in place from one refresh to the next. */
  private static final int[] WIDTHS = {7, 8, 9, 8, 8, 7};

  private static final double THOUSAND = 1_000;
  private static final int TEN = 10;

  /** The tables, and the most recent slow calls. */
  List<String> lines(int slowCalls) {
    var lines = new ArrayList<String>();
    long counted = load.getMembersList().stream().filter(one -> one.getMissing().isEmpty()).count();
    var total = load.getTotal();
    lines.add(
        "Last %ds, %d of %d members: %s calls/s, %s writes/s, %s refused/s"
            .formatted(
                Math.round(load.getWindowMillis() / THOUSAND),
                counted,
                load.getMembersCount(),
                rate(total.getCalls()),
                rate(total.getWrites()),
                rate(total.getRefusals())));
    for (var member : load.getMembersList()) {
      if (!member.getMissing().isEmpty()) {
        lines.add(Escaped.line("Not included: " + member.getName() + " " + member.getMissing()));
      }
    }
    if (load.getClientsCount() == 0) {
      lines.add("No calls in this period.");
    }
    addTable(lines, "CLIENT", load.getClientsList().stream().map(TopReport::row).toList());
    addTable(lines, "PREFIX", load.getPrefixesList().stream().map(TopReport::row).toList());
    addTable(lines, "KEY", load.getKeysList().stream().map(TopReport::row).toList());
    addSlowCalls(lines, load.getSlowCallsList().stream().limit(slowCalls).toList());
    return lines;
  }

  private static void addTable(List<String> lines, String title, List<List<String>> rows) {
    if (!rows.isEmpty()) {
      var heads = new ArrayList<>(HEADS);
      heads.add(title);
      lines.add("");
      lines.add(Reports.line(heads, WIDTHS));
      rows.forEach(row -> lines.add(Reports.line(row, WIDTHS)));
    }
  }

  private static List<String> row(ClientLoad client) {
    return row(client.getLoad(), client(client.getName(), client.getAddress()));
  }

  private static List<String> row(KeyLoad key) {
    return row(key.getLoad(), key.getKey().isEmpty() ? "(no prefix)" : Escaped.line(key.getKey()));
  }

  private static List<String> row(Load load, String name) {
    return List.of(
        rate(load.getCalls()),
        rate(load.getWrites()),
        rate(load.getRefusals()),
        Sizes.binary(Math.round(load.getReceivedBytes())),
        Sizes.binary(Math.round(load.getSentBytes())),
        load.getWaitSeconds() == 0 ? "-" : time(load.getWaitSeconds() / load.getCalls()),
        name);
  }

  private static String client(String name, String address) {
    return Escaped.line(new Client(name, address).toString());
  }

  private static void addSlowCalls(List<String> lines, List<SlowCall> calls) {
    if (calls.isEmpty()) {
      return;
    }
    var rows = new ArrayList<List<String>>();
    rows.add(List.of("AGO", "TOOK", "STATUS", "MEMBER", "CLIENT", "SLOW CALL"));
    for (var call : calls) {
      String method = shortName(call.getMethod());
      rows.add(
          List.of(
              Reports.period(Duration.ofMillis(call.getAgeMillis()).toSeconds()),
              time(call.getDurationMicros() / THOUSAND / THOUSAND),
              Escaped.line(call.getCode()),
              Escaped.line(call.getMember()),
              client(call.getClientName(), call.getClientAddress()),
              (Escaped.line(method) + " " + Escaped.line(call.getKey())).stripTrailing()));
    }
    lines.add("");
    lines.addAll(Reports.table(rows));
  }

  /** The methods of extensions, such as {@code Set}, are unclear without their service. */
  private static String shortName(String method) {
    return method.startsWith("keelson.")
        ? method.substring(method.lastIndexOf('.') + 1).replace('/', '.')
        : method.substring(method.indexOf('/') + 1);
  }

  private static String rate(double value) {
    if (value == 0 || value >= TEN) {
      return Long.toString(Math.round(value));
    }
    return String.format(Locale.ROOT, value * TEN < 1 ? "%.2f" : "%.1f", value);
  }

  private static String time(double seconds) {
    return seconds >= 1 ? rate(seconds) + " s" : rate(seconds * THOUSAND) + " ms";
  }

  String json() {
    return JsonObject.escaped(
        json -> {
          Reports.number(json, "window_millis", load.getWindowMillis());
          json.raw("total", JsonObject.escaped(total -> rates(total, load.getTotal())));
          json.allObjects("members", load.getMembersList(), TopReport::member);
          json.allObjects(
              "clients",
              load.getClientsList(),
              (row, client) -> {
                Reports.text(row, "name", client.getName());
                Reports.text(row, "address", client.getAddress());
                rates(row, client.getLoad());
                row.objects(
                    "prefixes", client.getPrefixesList(), (used, one) -> key(used, "prefix", one));
              });
          json.allObjects(
              "prefixes", load.getPrefixesList(), (row, one) -> key(row, "prefix", one));
          json.allObjects("keys", load.getKeysList(), (row, one) -> key(row, "key", one));
          json.allObjects("slow_calls", load.getSlowCallsList(), TopReport::slowCall);
        });
  }

  private static void member(JsonObject json, MemberLoad member) {
    json.text("id", Long.toHexString(member.getId())).text("name", member.getName());
    if (member.getMissing().isEmpty()) {
      rates(json, member.getLoad());
    } else {
      json.text("missing", member.getMissing());
    }
  }

  private static void key(JsonObject json, String name, KeyLoad key) {
    Reports.key(json, name, key.getKey());
    rates(json, key.getLoad());
  }

  private static void rates(JsonObject json, Load load) {
    json.raw("calls_per_second", decimal(load.getCalls()))
        .raw("reads_per_second", decimal(load.getReads()))
        .raw("writes_per_second", decimal(load.getWrites()))
        .raw("refusals_per_second", decimal(load.getRefusals()))
        .raw("received_bytes_per_second", decimal(load.getReceivedBytes()))
        .raw("sent_bytes_per_second", decimal(load.getSentBytes()))
        .raw(
            "mean_latency_millis",
            decimal(load.getCalls() == 0 ? 0 : load.getWaitSeconds() / load.getCalls() * THOUSAND));
  }

  private static String decimal(double value) {
    return String.format(Locale.ROOT, "%.3f", value);
  }

  private static void slowCall(JsonObject json, SlowCall call) {
    Reports.number(json, "age_millis", call.getAgeMillis());
    Reports.number(json, "duration_micros", call.getDurationMicros());
    json.text("method", call.getMethod()).text("code", call.getCode());
    json.text("member", call.getMember());
    Reports.text(json, "client_name", call.getClientName());
    Reports.text(json, "client_address", call.getClientAddress());
    Reports.key(json, "key", call.getKey());
  }
}
