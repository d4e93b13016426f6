package dev.keelson.server.maintenance.diagnosis;

import dev.keelson.server.maintenance.diagnosis.Finding.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Finds members that their peers cannot dial, or only after a slow lookup. */
final class PeerNetwork {
  private PeerNetwork() {}

  static List<Finding> of(ClusterView cluster) {
    var found = new ArrayList<Finding>();
    for (var member : cluster.members()) {
      String urls = String.join(",", member.member().getPeerURLsList());
      diallers(cluster, member, "blocked")
          .map(
              peers ->
                  new Finding(
                      Level.WARNING,
                      member.name(),
                      "connects to %s, but connections in the other direction fail at %s"
                          .formatted(peers, urls),
                      "Check the firewall rules for its peer port, and for outgoing connections of"
                          + " those members. If it has moved, update its peer URL."))
          .ifPresent(found::add);
      // The name of a stopped pod or container often does not resolve, which is no further fault.
      diallers(cluster, member, "unresolved")
          .filter(unused -> member.probe().filter(Probe::responds).isPresent())
          .map(
              peers ->
                  new Finding(
                      Level.WARNING,
                      member.name(),
                      "has the peer URL %s, whose host name does not resolve on %s"
                          .formatted(urls, peers),
                      "Check its DNS record, and the name servers of those members."))
          .ifPresent(found::add);
      diallers(cluster, member, "slow_lookup")
          .map(
              peers ->
                  new Finding(
                      Level.WARNING,
                      member.name(),
                      "has the peer URL %s, whose last DNS lookup took over a second on %s"
                          .formatted(urls, peers),
                      "This delays each reconnection, which also measures it again. Check the name"
                          + " servers and search domains of those members."))
          .ifPresent(found::add);
    }
    return found;
  }

  /** The names of the members that report this problem with the target; empty if none does. */
  private static Optional<String> diallers(
      ClusterView cluster, ExaminedMember target, String problem) {
    return cluster.members().stream()
        .filter(
            member ->
                member.metrics().named("keelson_peer_dial_problem").stream()
                    .anyMatch(
                        sample ->
                            sample.value() > 0
                                && sample.label("problem").equals(problem)
                                && sample.label("peer").equals(target.id())))
        .map(ExaminedMember::name)
        .reduce((first, second) -> first + ", " + second);
  }
}
