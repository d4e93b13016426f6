package dev.keelson.cli.doctor;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.ClusterGrpc;
import dev.keelson.api.etcdserverpb.MaintenanceGrpc;
import dev.keelson.api.etcdserverpb.Member;
import dev.keelson.api.etcdserverpb.MemberListRequest;
import dev.keelson.api.etcdserverpb.MemberListResponse;
import dev.keelson.api.etcdserverpb.StatusRequest;
import dev.keelson.api.inspect.InspectGrpc;
import dev.keelson.api.quota.QuotaGrpc;
import dev.keelson.api.quota.QuotaListRequest;
import dev.keelson.api.quota.QuotaRule;
import dev.keelson.api.quota.QuotaStatus;
import dev.keelson.api.usage.Forecast;
import dev.keelson.api.usage.UsageRequest;
import dev.keelson.cli.ctl.AnonymousCheck;
import dev.keelson.cli.ctl.CtlException;
import dev.keelson.cli.ctl.Endpoints;
import dev.keelson.cli.ctl.GatewayLogin;
import dev.keelson.cli.ctl.MemberPages;
import dev.keelson.cli.ctl.Session;
import dev.keelson.client.KeelsonException;
import dev.keelson.server.maintenance.diagnosis.Builds;
import dev.keelson.server.maintenance.diagnosis.Failure;
import dev.keelson.server.maintenance.diagnosis.Failure.Kind;
import dev.keelson.server.maintenance.diagnosis.MetricsPage;
import dev.keelson.server.maintenance.diagnosis.Probe;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.ToLongFunction;
import java.util.regex.Pattern;

/**
 * Collects what one endpoint reports. HTTP comes first: it needs no user, and a process that has
 * not joined its cluster serves nothing else.
 */
final class EndpointProbe {
  /** Alarms would hide every other reason, and are reported by the status and the metrics. */
  private static final String HEALTH = "/health?serializable=true&exclude=NOSPACE&exclude=CORRUPT";

  private static final Pattern REASON =
      Pattern.compile(
          "\"health\":\"false\",\"reason\":\"((?:[^\"\\\\]++|\\\\.)*+)\"(?:,\"code\":\"(\\w+)\")?");

  private static final Failure FOREIGN = new Failure(Kind.OTHER_CLUSTER, "");

  private final String endpoint;
  private final Session session;
  private final MemberPages http;

  /** The cluster that advertises the endpoint; 0 if the user has named the endpoint. */
  private final long clusterId;

  private EndpointProbe(String endpoint, long clusterId, Session session) {
    this.endpoint = endpoint;
    this.clusterId = clusterId;
    this.session = session;
    this.http = new MemberPages(session.settings());
  }

  /**
   * Probes the endpoints in parallel, and then the members that they list and do not include.
   *
   * @param clusterId of the member list from which the endpoints come; 0 if the user has named them
   */
  static List<Probe> ofCluster(List<String> endpoints, long clusterId, Session session) {
    var given = ofAll(endpoints, _ -> clusterId, session);
    // The user's endpoints are known to work from here; those that members advertise may not.
    var missing = new LinkedHashMap<String, Long>();
    var unused = new LinkedHashMap<String, Long>();
    for (var listing : given) {
      long id = listing.status().map(status -> status.getHeader().getClusterId()).orElse(0L);
      for (var member : listing.members()) {
        var urls = given.stream().anyMatch(probe -> isStatusOf(probe, member)) ? unused : missing;
        member.getClientURLsList().stream()
            .filter(url -> given.stream().noneMatch(probe -> probe.isAt(url)))
            .forEach(url -> urls.put(url, id));
      }
    }
    var probes = new ArrayList<>(given);
    for (var probe :
        ofAll(List.copyOf(missing.keySet()), url -> missing.getOrDefault(url, 0L), session)) {
      probes.add(isOfOtherCluster(probe, given) ? Probe.failed(probe.endpoint(), FOREIGN) : probe);
    }
    Endpoints.askAll(
            List.copyOf(unused.keySet()),
            session,
            (url, own) -> new EndpointProbe(url, unused.getOrDefault(url, 0L), own).checkAddress())
        .forEach(
            asked ->
                asked
                    .answer()
                    .flatMap(failure -> failure)
                    .ifPresent(failure -> probes.add(Probe.failed(asked.endpoint(), failure))));
    return probes;
  }

  /** For a member that was probed at another address. This one need not be reachable from here. */
  private Optional<Failure> checkAddress() throws CtlException {
    try {
      var _ = http.page(endpoint, "/version"); // Fails at once, whereas a call would be retried.
    } catch (IOException e) {
      return Optional.of(ConnectionFailures.of(e, endpoint, http));
    }
    return AnonymousCheck.isOfOtherCluster(session, clusterId)
        ? Optional.of(FOREIGN)
        : Optional.empty();
  }

  /**
   * Whether an advertised address leads to none of the given clusters. A process that refuses the
   * user only reveals its member ID, and one that waits to join may have new IDs.
   */
  private static boolean isOfOtherCluster(Probe probe, List<Probe> given) {
    if (probe.pages().isWaiting()) {
      return false;
    }
    if (probe.status().isPresent()) {
      long id = probe.status().get().getHeader().getClusterId();
      return given.stream()
          .flatMap(one -> one.status().stream())
          .noneMatch(status -> status.getHeader().getClusterId() == id);
    }
    return probe.memberId().isPresent()
        && given.stream()
            .flatMap(one -> one.members().stream())
            .noneMatch(member -> probe.memberId().equals(OptionalLong.of(member.getID())));
  }

  private static boolean isStatusOf(Probe probe, Member member) {
    return probe.status().isPresent() && probe.memberId().equals(OptionalLong.of(member.getID()));
  }

  /** Probes the endpoints in parallel. */
  static List<Probe> ofAll(
      List<String> endpoints, ToLongFunction<String> clusterIds, Session session) {
    return Endpoints.askAll(
            endpoints.stream().distinct().toList(),
            session,
            (endpoint, own) ->
                new EndpointProbe(endpoint, clusterIds.applyAsLong(endpoint), own).run())
        .stream()
        .map(
            asked ->
                asked
                    .answer()
                    .orElseGet(
                        () ->
                            Probe.failed(
                                asked.endpoint(), new Failure(Kind.ERROR, asked.failure()))))
        .toList();
  }

  static Probe.Health health(String endpoint, Session session) throws CtlException {
    return reasonIn(new MemberPages(session.settings()).getOrEmpty(endpoint, HEALTH));
  }

  private static Probe.Health reasonIn(String health) {
    var reason = REASON.matcher(health);
    return reason.find()
        ? new Probe.Health(
            reason.group(1).replaceAll("\\\\([\"\\\\])", "$1"),
            Objects.toString(reason.group(2), ""))
        : Probe.Pages.NONE.health();
  }

  private Probe run() throws CtlException {
    MemberPages.Page health;
    try {
      health = http.page(endpoint, HEALTH);
    } catch (IOException e) {
      return withoutHttp(ConnectionFailures.of(e, endpoint, http));
    }
    if (!health.body().contains("\"health\"")) {
      return withoutHttp(ConnectionFailures.of(health, endpoint, http));
    }
    var pages = pages(reasonIn(health.body()));
    if (pages.sheds() && GatewayLogin.isNeeded(session.settings())) {
      return callWhileShedding(pages);
    }
    boolean holdsCalls =
        pages.isWaiting()
            && reasonIn(http.getOrEmpty(endpoint, HEALTH + "&exclude=STALLED"))
                .waitsFor()
                .isPresent();
    return holdsCalls
        ? new Probe(endpoint, Optional.empty(), List.of(), pages, Optional.empty())
        : call(pages);
  }

  /**
   * A member that sheds its clients may not complete a gRPC login. If the user has named it, it may
   * be the only source of the member list. Otherwise its pages are enough.
   */
  private Probe callWhileShedding(Probe.Pages pages) throws CtlException {
    var given = session.settings();
    try (var own =
        session.with(clusterId == 0 ? GatewayLogin.at(endpoint, given) : given.withoutLogin())) {
      var probe = new EndpointProbe(endpoint, clusterId, own).call(pages);
      return probe.failure().filter(failure -> failure.kind() == Kind.NO_CREDENTIALS).isPresent()
          ? new Probe(endpoint, Optional.empty(), List.of(), pages, Optional.empty())
          : probe;
    }
  }

  /** A port may serve only gRPC, as with {@code --listen-client-http-urls}. */
  private Probe withoutHttp(Failure failure) {
    var failed = Probe.failed(endpoint, failure);
    boolean mayServeCalls =
        switch (failure.kind()) {
          case ERROR, NO_RESPONSE, TLS_CLIENT_REFUSED -> true;
          default -> false;
        };
    if (!mayServeCalls) {
      return failed;
    }
    var called = call(Probe.Pages.NONE);
    return called.responds() || called.isOfOtherCluster() ? called : failed;
  }

  private Probe.Pages pages(Probe.Health health) throws CtlException {
    long before = System.currentTimeMillis();
    var metrics = MetricsPage.parse(http.getOrEmpty(endpoint, "/metrics"));
    long after = System.currentTimeMillis();
    // The member read its clock at some time during the request, which may have been slow.
    double there = metrics.values("keelson_clock_seconds").findFirst().orElse(after / 1e3);
    double here = Math.clamp(there, Math.min(before, after) / 1e3, after / 1e3);
    return new Probe.Pages(
        health,
        metrics,
        Builds.of(http.getOrEmpty(endpoint, "/version")),
        // The JSON API holds requests until the member has joined.
        health.waitsFor().isEmpty() && http.allowsAnyOrigin(endpoint),
        there - here);
  }

  private Probe call(Probe.Pages pages) {
    Failure failure;
    try {
      if (clusterId != 0 && AnonymousCheck.forbidsLogin(session, clusterId)) {
        return pages.isWaiting()
            ? new Probe(endpoint, Optional.empty(), List.of(), pages, Optional.empty())
            : Probe.failed(endpoint, FOREIGN);
      }
      var request = StatusRequest.getDefaultInstance();
      var status = session.readLocally(MaintenanceGrpc.getStatusMethod(), request);
      return new Probe(
          endpoint,
          Optional.of(status),
          status.getIsLearner() ? List.of() : members(session).getMembersList(),
          pages,
          Optional.empty(),
          pages.sheds() ? Optional.empty() : forecast(), // It may wait for the disk.
          clientRules(pages));
    } catch (KeelsonException e) {
      failure = ConnectionFailures.of(e);
    } catch (CtlException e) {
      failure = new Failure(Kind.ERROR, e.line());
    }
    return new Probe(endpoint, Optional.empty(), List.of(), pages, Optional.of(failure));
  }

  private List<QuotaRule> clientRules(Probe.Pages pages) {
    if (pages.sheds() || pages.metrics().values("keelson_quota_rejecting").sum() == 0) {
      return List.of();
    }
    try {
      var request = QuotaListRequest.newBuilder().setMaxPrefixes(1).build();
      return session.read(QuotaGrpc.getListMethod(), request).getClientQuotasList().stream()
          .map(QuotaStatus::getRule)
          .toList();
    } catch (KeelsonException | CtlException e) {
      return List.of(); // The finding then names no client.
    }
  }

  private Optional<Forecast> forecast() {
    // Every response has the forecast, so ask for a prefix that is almost certainly empty.
    var request =
        UsageRequest.newBuilder().setPrefix(ByteString.copyFromUtf8("\0")).setCached(true).build();
    try {
      var store = session.readLocally(InspectGrpc.getUsageMethod(), request).getStore();
      return store.hasForecast() ? Optional.of(store.getForecast()) : Optional.empty();
    } catch (KeelsonException | CtlException e) {
      return Optional.empty(); // etcd, an older release, or a user who may not read all keys
    }
  }

  /** The member list as any endpoint of the session knows it; needs no leader. */
  static MemberListResponse members(Session session) throws CtlException {
    var request = MemberListRequest.getDefaultInstance();
    return session.readLocally(ClusterGrpc.getMemberListMethod(), request);
  }
}
