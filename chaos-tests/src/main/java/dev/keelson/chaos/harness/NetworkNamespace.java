package dev.keelson.chaos.harness;

import com.google.errorprone.annotations.FormatMethod;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The packet filter and the traffic control of one container, changed from outside with nsenter, so
 * the container needs no tools and no privileges. Rules that the container has itself are kept.
 *
 * @param pid of a process in the container
 */
public record NetworkNamespace(long pid) {
  /** Matches all packets, except those that stay in the container. */
  public static final String EVERYWHERE = "*";

  private static final String TABLE = "table inet keelson_chaos";
  private static final String HANDLE = "ca05:";
  private static final Pattern DROPPED = Pattern.compile("bytes (\\d+) drop");
  private static final Pattern ROUND_TRIP = Pattern.compile("time=(\\d+)");
  private static final Docker COMMANDS = new Docker(Path.of("/"), Map.of());

  /** The bandwidth and the added latency of the packets to one address. */
  public record Limit(long bytesPerSecond, long delayMillis) {}

  /** Replaces all earlier drops in one atomic step. The arguments are IP addresses. */
  public void drop(Collection<String> sources, Collection<String> destinations) {
    // Adding an existing table is no error, but deleting a missing one is.
    var script = new StringBuilder("add %1$s\ndelete %1$s\n".formatted(TABLE));
    if (!sources.isEmpty() || !destinations.isEmpty()) {
      script.append(TABLE).append(" {\n");
      script.append(chain("input", "iifname", "saddr", sources));
      script.append(chain("output", "oifname", "daddr", destinations)).append("}\n");
    }
    run("nft", script.toString());
  }

  private static String chain(String hook, String device, String end, Collection<String> hosts) {
    var chain =
        new StringBuilder("chain %1$s {\ntype filter hook %1$s priority 0;\n".formatted(hook));
    for (String host : hosts) {
      String match =
          host.equals(EVERYWHERE)
              ? device + " != lo"
              : String.join(" ", isIpv6(host) ? "ip6" : "ip", end, host);
      chain.append(match).append(" counter drop\n");
    }
    return chain.append("}\n").toString();
  }

  /** The bytes dropped since the last {@link #drop}. */
  public long droppedBytes() {
    return DROPPED
        .matcher(run("nft", "list ruleset"))
        .results()
        .mapToLong(count -> Long.parseLong(count.group(1)))
        .sum();
  }

  /** Replaces all earlier limits. The keys are destination addresses. */
  public void limit(Map<String, Limit> limits) {
    for (JsonObject queue : json("tc", "-j", "qdisc", "show")) {
      if (queue.get("handle").getAsString().equals(HANDLE)) {
        tc("qdisc del dev %s root", queue.get("dev").getAsString());
      }
    }
    var devices = new HashSet<String>();
    int number = 0;
    for (var entry : limits.entrySet()) {
      String host = entry.getKey();
      Limit limit = entry.getValue();
      String device = json("ip", "-j", "route", "get", host).getFirst().get("dev").getAsString();
      if (devices.add(device)) {
        tc("qdisc add dev %s root handle %s htb", device, HANDLE);
      }
      String id = HANDLE + ++number;
      tc(
          "class add dev %s parent %s classid %s htb rate %dbps quantum 1500",
          device, HANDLE, id, limit.bytesPerSecond());
      if (limit.delayMillis() > 0) {
        delay(device, id, limit.delayMillis());
      }
      tc(
          "filter add dev %s parent %s protocol %s dst %s flowid %s",
          device,
          HANDLE,
          isIpv6(host) ? "ipv6 prio 2 u32 match ip6" : "ip prio 1 u32 match ip",
          host,
          id);
    }
  }

  private void delay(String device, String parent, long millis) {
    try {
      tc("qdisc add dev %s parent %s netem delay %dms", device, parent, millis);
    } catch (IllegalStateException e) {
      throw new IllegalStateException(
          "failed to add a delay, which needs the module sch_netem in the kernel of the Docker"
              + " host; a bandwidth limit does not need it: "
              + e.getMessage(),
          e);
    }
  }

  /** The packets that have passed through the limits since the last {@link #limit}. */
  public long limitedPackets() {
    return json("tc", "-j", "-s", "qdisc", "show").stream()
        .filter(queue -> queue.get("handle").getAsString().equals(HANDLE))
        .mapToLong(
            queue ->
                queue.get("packets").getAsLong()
                    + queue.get("qlen").getAsLong()
                    - queue.getAsJsonObject("options").get("direct_packets_stat").getAsLong())
        .sum();
  }

  /** The round-trip time to an address; empty if there is no reply in time. */
  public Optional<Duration> ping(String host, Duration timeout) {
    String seconds = Double.toString(timeout.toMillis() / 1000.0);
    // Exit code 1 means "no reply". Any other failure must not be taken for a cut.
    String script = "ping -n -c 1 -W \"$0\" \"$1\"; test $? -le 1";
    return ROUND_TRIP
        .matcher(run("sh", "-c", script, seconds, host))
        .results()
        .findFirst()
        .map(time -> Duration.ofMillis(Long.parseLong(time.group(1))));
  }

  /** A page of the container's own HTTP server; empty if it does not respond. */
  public String get(String port, String path) {
    try {
      return run("curl", "-sf", "--noproxy", "*", "-m", "3", "http://127.0.0.1:" + port + path);
    } catch (IllegalStateException e) {
      return "";
    }
  }

  private static boolean isIpv6(String host) {
    return host.contains(":");
  }

  @FormatMethod
  private void tc(String format, Object... values) {
    run(("tc " + String.format(Locale.ROOT, format, values)).split(" ", -1));
  }

  private List<JsonObject> json(String... command) {
    return JsonParser.parseString(run(command)).getAsJsonArray().asList().stream()
        .map(JsonElement::getAsJsonObject)
        .toList();
  }

  /** Runs a program of this machine in the namespace, and returns its output. */
  public String run(String... command) {
    var all = new ArrayList<>(List.of("nsenter", "-t", Long.toString(pid), "-n"));
    all.addAll(List.of(command));
    return COMMANDS.run(all);
  }
}
