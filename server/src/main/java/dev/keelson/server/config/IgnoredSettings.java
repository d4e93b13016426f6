package dev.keelson.server.config;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Collects settings that were accepted without effect, by their names where they were given. */
final class IgnoredSettings {
  private final Set<String> etcds = new LinkedHashSet<>();
  private final Set<String> notices = new LinkedHashSet<>();
  private final Set<String> unknown = new LinkedHashSet<>();

  /**
   * A setting of etcd.
   *
   * @param place the flag, variable or key as it was given
   */
  void add(String place, String flagName, String value) {
    etcds.add(place);
    EtcdFlag.noticeOf(flagName, value).ifPresent(notices::add);
  }

  /** A setting that nobody knows. */
  void addUnknown(String name) {
    unknown.add(name);
  }

  boolean has(String name) {
    return etcds.contains(name);
  }

  /** One warning for each of the two kinds, and the notices. */
  List<String> warnings() {
    var warnings = new ArrayList<String>();
    if (!etcds.isEmpty()) {
      warnings.add(
          "ignored etcd settings that have no effect in Keelson: " + String.join(", ", etcds));
    }
    if (!unknown.isEmpty()) {
      warnings.add("unknown settings: " + String.join(", ", unknown));
    }
    warnings.addAll(notices);
    return warnings;
  }
}
