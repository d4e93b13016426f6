package dev.keelson.server.config;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * A setting of etcd that does not exist here. Files and command lines written for etcd often name
 * such settings only to repeat a default. A value without effect is accepted.
 *
 * @param isSwitch whether a flag takes its value only after an equals sign
 * @param other what happens to any other value
 * @param atRest values that ask for no more than a member does anyway, beside an empty one
 */
record EtcdFlag(boolean isSwitch, Other other, List<String> atRest) {
  /** What happens to a value that a member does not follow. */
  enum Other {
    /** Accepted: it only refines another setting, or concerns only etcd's own store. */
    ACCEPTED,
    /** Accepted where settings are read as etcd's: the member is sound without it. */
    MISSED,
    /** Refused: the member would not be what it was asked to be, or its cluster another one. */
    REFUSED
  }

  /** A switch that is off by default. */
  static final EtcdFlag OFF = new EtcdFlag(true, Other.MISSED, List.of("false"));

  private static final EtcdFlag ON = new EtcdFlag(true, Other.MISSED, List.of("true"));
  private static final EtcdFlag NONE = new EtcdFlag(false, Other.MISSED, List.of());
  private static final EtcdFlag NEVER_SET = new EtcdFlag(false, Other.REFUSED, List.of());
  private static final EtcdFlag DETAIL = new EtcdFlag(false, Other.ACCEPTED, List.of());
  private static final EtcdFlag DETAIL_SWITCH = new EtcdFlag(true, Other.ACCEPTED, List.of());

  /** Flags of long ago, which etcd still accepts and ignores. */
  private static final Set<String> HISTORIC =
      Set.of(
          "cluster-active-size",
          "cluster-remove-delay",
          "cluster-sync-interval",
          "config",
          "force",
          "max-result-buffer",
          "max-retry-attempts",
          "peer-election-timeout",
          "peer-heartbeat-interval",
          "retry-interval",
          "snapshot",
          "test.coverprofile",
          "test.outputdir",
          "v",
          "vv");

  private static final Map<String, EtcdFlag> BY_NAME =
      Map.ofEntries(
          Map.entry("backend-batch-interval", value("0s", "100ms")),
          Map.entry("backend-batch-limit", value("0", "10000")),
          Map.entry("backend-bbolt-freelist-type", DETAIL),
          Map.entry("bootstrap-defrag-threshold-megabytes", value("0")),
          Map.entry("compact-hash-check-time", value("1m")),
          Map.entry("compaction-batch-limit", value("0", "1000")),
          Map.entry("compaction-sleep-interval", value("0s", "10ms")),
          Map.entry("corrupt-check-time", value("0s")),
          Map.entry("debug", OFF),
          Map.entry("discovery", NEVER_SET),
          Map.entry("discovery-dial-timeout", DETAIL),
          Map.entry("discovery-fallback", DETAIL),
          Map.entry("discovery-keepalive-time", DETAIL),
          Map.entry("discovery-keepalive-timeout", DETAIL),
          Map.entry("discovery-proxy", NONE),
          Map.entry("discovery-request-timeout", DETAIL),
          Map.entry("downgrade-check-time", value("5s")),
          Map.entry("enable-pprof", OFF),
          Map.entry("enable-v2", OFF),
          Map.entry("experimental-enable-v2v3", NONE),
          // Feature gates, as etcd 3.5 names them.
          Map.entry("experimental-compact-hash-check-enabled", OFF),
          Map.entry("experimental-enable-lease-checkpoint", OFF),
          Map.entry("experimental-enable-lease-checkpoint-persist", OFF),
          Map.entry("experimental-initial-corrupt-check", OFF),
          Map.entry("experimental-stop-grpc-service-on-defrag", OFF),
          Map.entry("experimental-txn-mode-write-with-shared-buffer", ON),
          Map.entry("initial-election-tick-advance", ON),
          Map.entry("log-package-levels", NONE),
          Map.entry("logger", value("zap")),
          Map.entry("max-snapshots", value("5")),
          Map.entry("max-wals", value("5")),
          Map.entry("memory-mlock", OFF),
          Map.entry("next-cluster-version-compatible", OFF),
          Map.entry("pre-vote", ON),
          Map.entry("proxy", only("off")),
          Map.entry("proxy-dial-timeout", DETAIL),
          Map.entry("proxy-failure-wait", DETAIL),
          Map.entry("proxy-read-timeout", DETAIL),
          Map.entry("proxy-refresh-interval", DETAIL),
          Map.entry("proxy-write-timeout", DETAIL),
          Map.entry("raft-read-timeout", value("5s")),
          Map.entry("raft-write-timeout", value("5s")),
          Map.entry("unsafe-no-fsync", OFF),
          Map.entry("v2-deprecation", DETAIL));

  EtcdFlag {
    atRest = List.copyOf(atRest);
  }

  private static EtcdFlag value(String... atRest) {
    return new EtcdFlag(false, Other.MISSED, List.of(atRest));
  }

  private static EtcdFlag only(String atRest) {
    return new EtcdFlag(false, Other.REFUSED, List.of(atRest));
  }

  /** The setting of this name; empty if etcd has none, or if it is supported here. */
  static Optional<EtcdFlag> named(String name) {
    return Optional.ofNullable(BY_NAME.get(FormerName.today(name).orElse(name)));
  }

  /** The same for a flag on the command line of a program. */
  static Optional<EtcdFlag> named(Dialect dialect, String name) {
    boolean isHistoric = dialect == Dialect.ETCD && HISTORIC.contains(name);
    return isHistoric ? Optional.of(DETAIL_SWITCH) : named(name);
  }

  /** The consequence of ignoring a switch, if an operator who turns it on must know it. */
  static Optional<String> noticeOf(String name, String value) {
    if (!Switch.parse(value).orElse(false)) {
      return Optional.empty();
    }
    return switch (name) {
      case "unsafe-no-fsync" ->
          Optional.of("--unsafe-no-fsync has no effect: Keelson always syncs writes to disk");
      case "enable-v2" -> Optional.of("--enable-v2 has no effect: Keelson serves only the v3 API");
      default -> Optional.empty();
    };
  }

  /** Whether a member is sound that does not follow the setting. */
  boolean mayBeMissing() {
    return other != Other.REFUSED;
  }

  /** What is wrong with a value that is not of the kind of the default; empty if it is. */
  Optional<String> mistakeIn(String value) {
    if (isSwitch) {
      return Switch.parse(value).isPresent()
          ? Optional.empty()
          : Optional.of("must be true or false");
    }
    boolean isNumber =
        !atRest.isEmpty() && atRest.stream().allMatch(rest -> nanos(rest).isPresent());
    return isNumber
            && nanos(value).isEmpty()
            && !EtcdValues.isNegative(value)
            && !EtcdValues.INTEGER.matcher(value).matches()
        ? Optional.of("must be a value such as " + atRest.getLast())
        : Optional.empty();
  }

  /** Whether a member without the setting behaves as this value asks. */
  boolean asksForNothing(String value) {
    return value.isBlank()
        || other == Other.ACCEPTED
        || atRest.stream().anyMatch(rest -> isSame(rest, value.strip()));
  }

  /**
   * Compares values in any spelling: {@code False}, {@code 2h0m0s}, or nanoseconds as in etcd's
   * files.
   */
  private static boolean isSame(String rest, String value) {
    return rest.equals(value.toLowerCase(Locale.ROOT))
        || isSame(Switch::parse, rest, value)
        || isSame(EtcdFlag::nanos, rest, value);
  }

  private static boolean isSame(Function<String, Optional<?>> reading, String rest, String value) {
    var meant = reading.apply(rest);
    return meant.isPresent() && meant.equals(reading.apply(value));
  }

  private static Optional<Long> nanos(String text) {
    var number = WholeNumber.parse(text);
    var nanos = number.isPresent() ? number : GoDuration.parse(text);
    return nanos.isPresent() ? Optional.of(nanos.getAsLong()) : Optional.empty();
  }
}
