package dev.keelson.server.maintenance.diagnosis;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Which program the members run. The version in their status cannot show that: it is the version of
 * the API, and the same for all builds of Keelson.
 */
public final class Builds {
  private Builds() {}

  /** Names the build by its {@code /version} page; empty if that is not such a page. */
  public static String of(String versionPage) {
    String keelson = field(versionPage, "keelson");
    if (!keelson.isEmpty()) {
      return "%s (%s)".formatted(keelson, field(versionPage, "commit"));
    }
    // etcd and the first release of Keelson report nothing but the version of the API.
    String api = field(versionPage, "etcdserver");
    return api.isEmpty() ? "" : api + " (no build id)";
  }

  private static String field(String page, String name) {
    var found = Pattern.compile("\"" + name + "\":\"([^\"]*)\"").matcher(page);
    return found.find() ? found.group(1) : "";
  }

  /**
   * Lists the builds, or other values, with their members; empty unless they differ.
   *
   * @param byMember values by the name of the member; unknown ones are empty, and are ignored
   */
  public static Optional<String> differences(Map<String, String> byMember) {
    var members = new TreeMap<String, List<String>>();
    new TreeMap<>(byMember)
        .forEach(
            (name, build) -> members.computeIfAbsent(build, unused -> new ArrayList<>()).add(name));
    members.remove("");
    return members.size() < 2
        ? Optional.empty()
        : Optional.of(
            members.entrySet().stream()
                .map(entry -> entry.getKey() + " on " + String.join(", ", entry.getValue()))
                .collect(Collectors.joining("; ")));
  }
}
