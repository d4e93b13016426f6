package dev.keelson.server.maintenance.diagnosis;

import dev.keelson.server.maintenance.diagnosis.Finding.Level;
import java.util.ArrayList;
import java.util.List;

/** Finds client addresses of running members that are configured but not served. */
final class AddressChecks {
  private static final String METRIC = "keelson_client_address";

  private AddressChecks() {}

  static List<Finding> ofTakeovers(ClusterView cluster) {
    var found = new ArrayList<Finding>();
    for (var member : cluster.members()) {
      for (var address : member.metrics().named(METRIC)) {
        String url = address.label("url");
        if (address.label("state").equals("failed")) {
          found.add(
              new Finding(
                  Level.ACT_NOW,
                  member.name(),
                  "cannot listen on %s, which it must take over after the cut-over".formatted(url),
                  "If the old cluster has started again, its clients read outdated data: stop it,"
                      + " and disable its service. The member then takes the address automatically."
                      + " Otherwise, its server log has the cause."));
        } else if (address.label("state").equals("nonlocal")) {
          found.add(
              new Finding(
                  Level.WARNING,
                  member.name(),
                  "cannot take over %s, because its machine does not have that address"
                      .formatted(url),
                  "Correct its --takeover-client-urls, unless you move the address in the"
                      + " cut-over."));
        } else if (address.label("state").equals("unused") && member.serves()) {
          found.add(
              Finding.impairment(
                  member.name(),
                  "does not listen on %s, because its data records no cut-over to this cluster"
                      .formatted(url),
                  "If another cluster must keep that address, remove --takeover-client-urls. After"
                      + " a restore, move the URL from --takeover-client-urls to"
                      + " --listen-client-urls, and restart the member. Before a migration, run"
                      + " `keelson migrate`."));
        }
      }
    }
    return found;
  }

  /** An advertised URL that fails, although the member responds at another address. */
  static Finding ofAdvertised(ExaminedMember member, String url, Failure failure) {
    var configured = member.metrics().named(METRIC);
    String problem = "advertises %s, which from this machine %s".formatted(url, failure.problem());
    // Otherwise, this machine may only be outside the clients' network.
    boolean isWrong =
        !configured.isEmpty()
            && failure.kind() != Failure.Kind.UNKNOWN_HOST
            && !failure.detail().contains("timed out")
            && configured.stream().noneMatch(address -> mayServe(address.label("url"), url));
    return isWrong
        ? Finding.impairment(
            member.name(),
            problem,
            "The member does not listen on that address. Correct its"
                + " --advertise-client-urls, or the proxy in between.")
        : new Finding(
            Level.NOTE,
            member.name(),
            problem,
            "That address was not checked. Run doctor on a machine of the clients.");
  }

  private static boolean mayServe(String listener, String url) {
    return withoutHost(listener).equals(withoutHost(url))
        && (!isLoopback(listener) || isLoopback(url));
  }

  private static boolean isLoopback(String url) {
    return url.matches(".*//(localhost|127[.0-9]+|\\[::1]):.*");
  }

  private static String withoutHost(String url) {
    return url.replaceFirst("//.*:", "");
  }
}
