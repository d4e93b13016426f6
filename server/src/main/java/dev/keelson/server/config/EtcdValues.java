package dev.keelson.server.config;

import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Translates values that etcd accepts and {@code keelson server} rejects: zero or nothing for the
 * default, values outside a range, empty list items and other spellings. Any other value passes
 * unchanged, so that {@link ConfigBuilder} reports it.
 */
final class EtcdValues {
  static final Pattern INTEGER = Pattern.compile("[+-]?\\d+");
  private static final long LEAST_WATCH_PROGRESS_NANOS = 100_000_000;

  /** etcd treats this value of --initial-cluster as unset, whatever the member's name is. */
  private static final String DEFAULT_CLUSTER = "default=http://localhost:2380";

  private EtcdValues() {}

  /** Adds a warning for each value that is replaced by one with a different meaning. */
  static Settings translate(Settings settings, List<String> warnings) {
    var translated = new EnumMap<Flag, Settings.Given>(Flag.class);
    for (var entry : settings.given().entrySet()) {
      Flag flag = entry.getKey();
      var given = entry.getValue();
      String spelled = respelled(flag, given.value());
      String value = inRange(flag, spelled.strip(), settings).orElse(spelled);
      if (!value.equals(spelled)) {
        warnings.add("%s=%s: using %s instead".formatted(given.place(), given.value(), value));
      }
      translated.put(flag, new Settings.Given(value, given.place()));
    }
    dropUnusedHalvesOfKeyPairs(translated);
    return new Settings(translated);
  }

  private static String respelled(Flag flag, String value) {
    return switch (flag) {
      case LISTEN_CLIENT_URLS,
          LISTEN_CLIENT_HTTP_URLS,
          TAKEOVER_CLIENT_URLS,
          LISTEN_METRICS_URLS,
          LISTEN_PEER_URLS,
          ADVERTISE_CLIENT_URLS,
          INITIAL_ADVERTISE_PEER_URLS ->
          items(orDefault(flag, value), EtcdValues::url);
      case INITIAL_CLUSTER ->
          value.equals(DEFAULT_CLUSTER) ? "" : items(value, EtcdValues::namedUrl);
      case CORS,
          HOST_WHITELIST,
          CIPHER_SUITES,
          CLIENT_CERT_ALLOWED_HOSTNAME,
          PEER_CERT_ALLOWED_CN,
          PEER_CERT_ALLOWED_HOSTNAME,
          DISCOVERY_ENDPOINTS,
          LOG_OUTPUTS ->
          items(value, UnaryOperator.identity());
      case AUTO_COMPACTION_MODE,
          AUTO_COMPACTION_RETENTION,
          METRICS,
          DISTRIBUTED_TRACING_ADDRESS,
          DISTRIBUTED_TRACING_SERVICE_NAME ->
          orDefault(flag, value);
      case LOG_LEVEL -> value.equalsIgnoreCase("dpanic") ? "error" : orDefault(flag, value);
      case LOG_ROTATION_CONFIG_JSON -> rotation(value);
      default -> value;
    };
  }

  /** The value to use instead; empty if the given one applies. */
  private static Optional<String> inRange(Flag flag, String value, Settings all) {
    return switch (flag) {
      case SNAPSHOT_COUNT, SNAPSHOT_CATCHUP_ENTRIES -> positive(flag, value, Long.MAX_VALUE);
      case MAX_TXN_OPS, AUTH_TOKEN_TTL -> positive(flag, value, Integer.MAX_VALUE);
      case MAX_CONCURRENT_STREAMS ->
          Optional.of(flag.defaultText()).filter(unused -> isZero(value));
      case SELF_SIGNED_CERT_VALIDITY -> positive(flag, value, TlsBuilder.MAX_YEARS);
      case BCRYPT_COST -> atMost(value, Integer.MAX_VALUE);
      case MAX_LEARNERS -> isNegative(value) ? Optional.of("0") : atMost(value, Integer.MAX_VALUE);
      case GRPC_KEEPALIVE_MIN_TIME,
          GRPC_KEEPALIVE_INTERVAL,
          GRPC_KEEPALIVE_TIMEOUT,
          WARNING_APPLY_DURATION ->
          Optional.of("0").filter(unused -> isNegative(value));
      case WARNING_UNARY_REQUEST_DURATION ->
          Optional.of(flag.defaultText()).filter(unused -> isZero(value) || isNegative(value));
      case WATCH_PROGRESS_NOTIFY_INTERVAL -> watchProgress(value);
      case AUTO_COMPACTION_RETENTION -> retention(value, all.text(Flag.AUTO_COMPACTION_MODE));
      case METRICS ->
          Optional.of("basic")
              .filter(
                  unused ->
                      !value.equalsIgnoreCase("basic") && !value.equalsIgnoreCase("extensive"));
      default -> Optional.empty();
    };
  }

  private static String orDefault(Flag flag, String value) {
    return value.isBlank() ? flag.defaultText() : value;
  }

  /** A list of only empty items is kept: as an empty list it would allow everybody. */
  private static String items(String list, UnaryOperator<String> spelling) {
    String kept =
        Arrays.stream(list.split(",", -1))
            .filter(item -> !item.isBlank())
            .map(item -> spelling.apply(item.strip()))
            .collect(Collectors.joining(","));
    return kept.isEmpty() ? list : kept;
  }

  private static String namedUrl(String item) {
    int url = item.indexOf('=') + 1;
    return item.substring(0, url) + url(item.substring(url));
  }

  /** Go also parses {@code unix:/path}, a user before the host, and a query or fragment. */
  private static String url(String text) {
    return text.replaceFirst("^(?i)(unixs?):(?!//)", "$1://")
        .replaceFirst("^(?i)(https?://)(?:[^/?#]*@)?([^/?#]*)(?:[?#].*)?$", "$1$2");
  }

  private static Optional<String> positive(Flag flag, String value, long most) {
    return isZero(value) ? Optional.of(flag.defaultText()) : atMost(value, most);
  }

  private static Optional<String> atMost(String value, long most) {
    boolean exceeds =
        INTEGER.matcher(value).matches()
            && new BigInteger(value).compareTo(BigInteger.valueOf(most)) > 0;
    return exceeds ? Optional.of(Long.toString(most)) : Optional.empty();
  }

  /** A number, or a duration in nanoseconds; -1 for anything else. */
  private static long magnitude(String value) {
    return WholeNumber.parse(value).orElseGet(() -> GoDuration.parse(value).orElse(-1));
  }

  private static boolean isZero(String value) {
    return magnitude(value) == 0;
  }

  static boolean isNegative(String value) {
    return value.startsWith("-") && magnitude(value.substring(1)) > 0;
  }

  private static Optional<String> watchProgress(String value) {
    if (isNegative(value)) {
      return Optional.of(Flag.WATCH_PROGRESS_NOTIFY_INTERVAL.defaultText());
    }
    long nanos = GoDuration.parse(value).orElse(0);
    return Optional.of("100ms").filter(unused -> nanos > 0 && nanos < LEAST_WATCH_PROGRESS_NANOS);
  }

  /** In revision mode, etcd takes the nanoseconds of a duration as the number of revisions. */
  private static Optional<String> retention(String value, String mode) {
    if (WholeNumber.parse(value).isPresent()) {
      return mode.equals("revision") ? Optional.empty() : atMost(value, ConfigBuilder.MAX_HOURS);
    }
    if (isNegative(value)) {
      return Optional.of("0");
    }
    var nanos = GoDuration.parse(value);
    return mode.equals("revision") && nanos.isPresent()
        ? Optional.of(Long.toString(nanos.getAsLong()))
        : Optional.empty();
  }

  /** Go matches JSON keys in any case and ignores unknown keys. */
  private static String rotation(String value) {
    try {
      var known = new JsonObject();
      for (var entry : JsonParser.parseString(value).getAsJsonObject().entrySet()) {
        String key = entry.getKey().toLowerCase(Locale.ROOT);
        if (LogBuilder.ROTATION_KEYS.contains(key)
            && !entry.getValue().isJsonNull()
            && !isNegative(entry.getValue().toString())) {
          known.add(key, entry.getValue());
        }
      }
      return known.toString();
    } catch (JsonParseException | IllegalStateException e) {
      return value;
    }
  }

  /** etcd reads certificates and keys only where a URL uses TLS. */
  private static void dropUnusedHalvesOfKeyPairs(Map<Flag, Settings.Given> given) {
    var peerUrls =
        List.of(Flag.LISTEN_PEER_URLS, Flag.INITIAL_ADVERTISE_PEER_URLS, Flag.INITIAL_CLUSTER);
    dropHalf(given, TlsBuilder.CLIENT_LISTENERS, Flag.CERT_FILE, Flag.KEY_FILE);
    dropHalf(given, TlsBuilder.CLIENT_LISTENERS, Flag.CLIENT_CERT_FILE, Flag.CLIENT_KEY_FILE);
    dropHalf(given, peerUrls, Flag.PEER_CERT_FILE, Flag.PEER_KEY_FILE);
    dropHalf(given, peerUrls, Flag.PEER_CLIENT_CERT_FILE, Flag.PEER_CLIENT_KEY_FILE);
  }

  private static void dropHalf(
      Map<Flag, Settings.Given> given, List<Flag> urls, Flag certificate, Flag key) {
    var settings = new Settings(given);
    boolean usesTls =
        urls.stream()
            .anyMatch(flag -> settings.text(flag).toLowerCase(Locale.ROOT).contains("s://"));
    if (!usesTls && (settings.text(certificate).isBlank() || settings.text(key).isBlank())) {
      given.remove(certificate);
      given.remove(key);
    }
  }
}
