package dev.keelson.server.maintenance.diagnosis;

import dev.keelson.api.etcdserverpb.StatusResponse;
import dev.keelson.server.maintenance.diagnosis.Finding.Level;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds two clusters that serve under one ID. Advice that assumes one cluster would be dangerous
 * then.
 */
public final class SplitCluster {
  private SplitCluster() {}

  /** Whether {@link #of} can find a split among the endpoints that returned these statuses. */
  public static boolean isPossible(Collection<StatusResponse> statuses) {
    var leaders = statuses.stream().map(StatusResponse::getLeader).filter(id -> id != 0);
    var members = statuses.stream().map(status -> status.getHeader().getMemberId());
    return leaders.distinct().count() > 1 || members.distinct().count() < statuses.size();
  }

  /** Empty unless the probes show a split. */
  public static Optional<Finding> of(List<Probe> probes) {
    var led = probes.stream().filter(probe -> statusOf(probe).getLeader() != 0).toList();
    if (led.stream().noneMatch(one -> led.stream().anyMatch(other -> disagree(one, other)))) {
      return Optional.empty();
    }
    String leaders =
        led.stream()
            .map(
                probe ->
                    "%s has the leader %x at revision %d"
                        .formatted(probe.endpoint(), statusOf(probe).getLeader(), probe.revision()))
            .collect(Collectors.joining("; "));
    return Optional.of(
        new Finding(
            Level.ACT_NOW,
            Finding.CLUSTER,
            "is split into separate clusters with one ID: " + leaders,
            "Both accept writes and grant locks. A member was started empty, restored or recovered"
                + " while the others kept running. Stop the side that clients must not use, and"
                + " keep its data."));
  }

  /**
   * During a failover, members also report different leaders, but known ones of different terms.
   */
  private static boolean disagree(Probe one, Probe other) {
    var ours = statusOf(one);
    var theirs = statusOf(other);
    boolean isUnknown =
        !one.members().isEmpty()
            && one.members().stream().noneMatch(member -> member.getID() == theirs.getLeader());
    return ours.getHeader().getClusterId() == theirs.getHeader().getClusterId()
        && (ours.getLeader() == theirs.getLeader()
            ? runsTwice(one.metrics(), other.metrics())
            : isUnknown || ours.getRaftTerm() == theirs.getRaftTerm());
  }

  /** Copies of one data directory have the same member ID, and can have the same leader. */
  private static boolean runsTwice(MetricsPage one, MetricsPage other) {
    var id = one.named("etcd_server_id");
    return !id.isEmpty()
        && id.equals(other.named("etcd_server_id"))
        && !process(one).equals(process(other));
  }

  private static List<String> process(MetricsPage metrics) {
    return Stream.concat(
            metrics.named("keelson_client_address").stream().map(address -> address.label("url")),
            metrics.values("process_start_time_seconds").mapToObj(Double::toString))
        .sorted()
        .toList();
  }

  private static StatusResponse statusOf(Probe probe) {
    return probe.status().orElse(StatusResponse.getDefaultInstance());
  }
}
