package dev.keelson.server.config;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * etcd's feature gates, {@code Name=true,...}. All but one switch details of etcd's own program.
 */
final class FeatureGates {
  private static final String LOCAL_ADDRESS = "SetMemberLocalAddr";
  private static final String CHECKPOINT = "LeaseCheckpoint";
  private static final String CHECKPOINT_PERSIST = "LeaseCheckpointPersist";
  private static final Set<String> NAMES =
      Set.of(
          "AllAlpha",
          "AllBeta",
          "StopGRPCServiceOnDefrag",
          "InitialCorruptCheck",
          "CompactHashCheck",
          "TxnModeWriteWithSharedBuffer",
          CHECKPOINT,
          CHECKPOINT_PERSIST,
          LOCAL_ADDRESS,
          "FastLeaseKeepAlive",
          "PriorityRequest");

  private FeatureGates() {}

  /** What is wrong with the value of the flag; empty if nothing is. */
  static Optional<String> mistakeIn(String value) {
    return read(value, new HashMap<>());
  }

  static boolean setsLocalAddress(String value) {
    return isOn(parse(value), LOCAL_ADDRESS);
  }

  static List<String> warnings(String value) {
    var ignored =
        parse(value).keySet().stream().filter(name -> !name.equals(LOCAL_ADDRESS)).toList();
    return ignored.isEmpty()
        ? List.of()
        : List.of(
            "ignored feature gates that have no effect in Keelson: " + String.join(", ", ignored));
  }

  private static Map<String, Boolean> parse(String value) {
    var gates = new LinkedHashMap<String, Boolean>();
    var unused = read(value, gates);
    return gates;
  }

  private static Optional<String> read(String value, Map<String, Boolean> gates) {
    for (String part : value.split(",", -1)) {
      int equals = part.indexOf('=');
      String name = part.substring(0, equals < 0 ? part.length() : equals).strip();
      if (name.isEmpty() && equals < 0) {
        continue;
      }
      if (!NAMES.contains(name)) {
        return Optional.of(
            "contains the unknown feature gate '"
                + name
                + "'"
                + FlagSuggestion.advice(name, NAMES));
      }
      var isOn = Switch.parse(part.substring(equals + 1));
      if (equals < 0 || isOn.isEmpty()) {
        return Optional.of("must have the form %s=true or %s=false".formatted(name, name));
      }
      gates.put(name, isOn.get());
    }
    return isOn(gates, CHECKPOINT_PERSIST) && !isOn(gates, CHECKPOINT)
        ? Optional.of(
            "sets %s=true, which requires %s=true".formatted(CHECKPOINT_PERSIST, CHECKPOINT))
        : Optional.empty();
  }

  private static boolean isOn(Map<String, Boolean> gates, String name) {
    return gates.getOrDefault(name, gates.getOrDefault("AllAlpha", false));
  }
}
