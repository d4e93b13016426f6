package dev.keelson.client;

import dev.keelson.api.etcdserverpb.MaintenanceGrpc;
import dev.keelson.api.etcdserverpb.StatusRequest;
import java.time.Duration;
import java.util.regex.Pattern;

/**
 * Finds out whether a member's responses to progress requests can be trusted. Before 3.4.31 and
 * 3.5.13, etcd could report a revision before it had sent the events up to that revision.
 */
final class ProgressSupport {
  private static final Pattern VERSION = Pattern.compile("3\\.(\\d{1,4})\\.(\\d{1,4}).*");

  private ProgressSupport() {}

  static Call<?, ?, Boolean> check(String endpoint, Duration timeout) {
    return new Call<>(
        MaintenanceGrpc.getStatusMethod(),
        StatusRequest.getDefaultInstance(),
        CallKind.PROBE,
        timeout,
        endpoint,
        status -> isReliable(status.getVersion()));
  }

  static boolean isReliable(String version) {
    var parts = VERSION.matcher(version);
    if (!parts.matches()) {
      return false;
    }
    int minor = Integer.parseInt(parts.group(1));
    int patch = Integer.parseInt(parts.group(2));
    return minor > 5 || (minor == 5 && patch >= 13) || (minor == 4 && patch >= 31);
  }
}
