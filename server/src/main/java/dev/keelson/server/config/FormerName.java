package dev.keelson.server.config;

import java.util.Optional;
import java.util.Set;

/**
 * Names that settings had in etcd 3.4 to 3.6. Installers such as kubeadm, kubespray and RKE2 still
 * write them.
 */
final class FormerName {
  private static final String PREFIX = "experimental-";

  /** Settings that have only lost the prefix. Those that became gates are {@link EtcdFlag}s. */
  private static final Set<String> RENAMED =
      Set.of(
          "backend-bbolt-freelist-type",
          "bootstrap-defrag-threshold-megabytes",
          "compact-hash-check-time",
          "compaction-batch-limit",
          "compaction-sleep-interval",
          "corrupt-check-time",
          "distributed-tracing-address",
          "distributed-tracing-instance-id",
          "distributed-tracing-sampling-rate",
          "distributed-tracing-service-name",
          "downgrade-check-time",
          "enable-distributed-tracing",
          "max-learners",
          "memory-mlock",
          "peer-skip-client-san-verification",
          "snapshot-catchup-entries",
          "warning-apply-duration",
          "warning-unary-request-duration",
          "watch-progress-notify-interval");

  private FormerName() {}

  /** Today's name of a setting; empty if the given one is no former name. */
  static Optional<String> today(String name) {
    if (name.equals("log-output")) {
      return Optional.of("log-outputs");
    }
    return name.startsWith(PREFIX)
        ? Optional.of(name.substring(PREFIX.length())).filter(RENAMED::contains)
        : Optional.empty();
  }

  /** The flag that a program takes a former name for. */
  static Optional<Flag> flag(Dialect dialect, String name) {
    return dialect == Dialect.ETCD ? today(name).flatMap(Flag::named) : Optional.empty();
  }
}
