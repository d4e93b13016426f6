package dev.keelson.server.maintenance.diagnosis;

import dev.keelson.api.etcdserverpb.Member;
import dev.keelson.api.etcdserverpb.StatusResponse;
import dev.keelson.api.quota.QuotaRule;
import dev.keelson.api.usage.Forecast;
import dev.keelson.server.cluster.NotReadyReason;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * What one endpoint reports about itself. A process that has not joined its cluster, or that
 * refuses the user, has pages but no status.
 *
 * @param members the member list; empty if the endpoint did not return one
 * @param failure why there is no status; empty if there is one, or if the pages give the reason
 * @param forecast empty unless the store is growing and the user may read all keys
 * @param clientRules empty unless a quota rejects calls and the user may list quotas
 */
public record Probe(
    String endpoint,
    Optional<StatusResponse> status,
    List<Member> members,
    Pages pages,
    Optional<Failure> failure,
    Optional<Forecast> forecast,
    List<QuotaRule> clientRules) {

  /**
   * What the endpoint serves over HTTP, which needs no user.
   *
   * @param build of the program, as {@link Builds#of} names it; empty if unknown
   * @param clockSkewSeconds by which its clock is ahead of the local one
   */
  public record Pages(
      Health health,
      MetricsPage metrics,
      String build,
      boolean allowsAnyOrigin,
      double clockSkewSeconds) {
    public static final Pages NONE = new Pages(new Health("", ""), MetricsPage.EMPTY, "", false, 0);

    /** Whether it sends its clients away. In {@code /health}, a stalled thread hides that. */
    public boolean sheds() {
      return health.code.equals(NotReadyReason.Code.SHEDDING.id())
          || metrics.values("keelson_member_shedding").sum() > 0;
    }

    /** Whether it is not part of its cluster. One that sheds its clients, or leads, still is. */
    public boolean isWaiting() {
      return health
          .waitsFor()
          .filter(one -> one.code() != NotReadyReason.Code.SHEDDING && !one.servesReads())
          .isPresent();
    }
  }

  /**
   * The fields of {@code /health}, apart from alarms.
   *
   * @param reason empty if the process is healthy
   */
  public record Health(String reason, String code) {
    /** What the process waits for before it serves clients; empty if nothing. */
    public Optional<NotReadyReason> waitsFor() {
      return NotReadyReason.parseHealth(code, reason)
          .filter(one -> one.code() != NotReadyReason.Code.STALLED);
    }
  }

  public Probe {
    members = List.copyOf(members);
  }

  /** An endpoint without a forecast. */
  public Probe(
      String endpoint,
      Optional<StatusResponse> status,
      List<Member> members,
      Pages pages,
      Optional<Failure> failure) {
    this(endpoint, status, members, pages, failure, Optional.empty(), List.of());
  }

  /** An endpoint that has reported nothing. */
  public static Probe failed(String endpoint, Failure failure) {
    return new Probe(endpoint, Optional.empty(), List.of(), Pages.NONE, Optional.of(failure));
  }

  /** Empty for a process that is no member yet, or that did not respond. */
  public OptionalLong memberId() {
    if (status.isPresent()) {
      return OptionalLong.of(status.get().getHeader().getMemberId());
    }
    return metrics().named("etcd_server_id").stream()
        .flatMapToLong(sample -> sample.id("server_id").stream())
        .findFirst();
  }

  /** Whether this is the endpoint of a URL, whatever the scheme. */
  public boolean isAt(String url) {
    return address(endpoint).equals(address(url));
  }

  private static String address(String url) {
    return url.replaceFirst("^https?://", "").replaceFirst("/$", "");
  }

  /** Whether the endpoint is an advertised address that leads to another cluster. */
  public boolean isOfOtherCluster() {
    return failure.filter(one -> one.kind() == Failure.Kind.OTHER_CLUSTER).isPresent();
  }

  /** Whether it responds to anything. */
  public boolean responds() {
    return status.isPresent()
        || !pages.equals(Pages.NONE)
        || failure.filter(Failure::isAboutCredentials).isPresent();
  }

  /** Whether it takes part in its cluster, as far as it reports. */
  boolean serves() {
    return responds() && !isWaiting() && hasLeader();
  }

  boolean isWaiting() {
    return pages.isWaiting();
  }

  private boolean hasLeader() {
    return status
        .map(known -> known.getLeader() != 0)
        .orElseGet(() -> metrics().values("etcd_server_has_leader").allMatch(value -> value > 0));
  }

  /** Of its store; 0 if unknown. */
  long revision() {
    return status
        .map(known -> known.getHeader().getRevision())
        .orElseGet(() -> (long) metrics().values("etcd_debugging_mvcc_current_revision").sum());
  }

  boolean isConnectedTo(long peer) {
    return metrics().named("etcd_network_active_peers").stream()
        .anyMatch(
            sample -> sample.value() > 0 && sample.id("Remote").equals(OptionalLong.of(peer)));
  }

  MetricsPage metrics() {
    return pages.metrics;
  }
}
