package dev.keelson.server.observability.overview;

import com.google.protobuf.ByteString;
import dev.keelson.api.console.ClusterResponse;
import dev.keelson.api.console.Finding;
import dev.keelson.api.console.MemberReport;
import dev.keelson.api.console.MemberState;
import dev.keelson.api.console.MemberState.Contact;
import dev.keelson.api.console.MemberState.Role;
import dev.keelson.api.console.Verdict;
import dev.keelson.api.etcdserverpb.StatusResponse;
import dev.keelson.api.quota.QuotaRule;
import dev.keelson.api.usage.Forecast;
import dev.keelson.server.cluster.Member;
import dev.keelson.server.health.Condition;
import dev.keelson.server.maintenance.diagnosis.Diagnosis;
import dev.keelson.server.maintenance.diagnosis.Failure;
import dev.keelson.server.maintenance.diagnosis.Growth;
import dev.keelson.server.maintenance.diagnosis.MetricsPage;
import dev.keelson.server.maintenance.diagnosis.Probe;
import dev.keelson.server.replication.PeerSurvey.Status;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Combines the reports of all members into the response of {@code Inspect.Cluster}. Does no I/O.
 */
final class ClusterPicture {
  /** A command without any argument or flag is only being named, and is not offered for copying. */
  private static final Pattern COMMAND = Pattern.compile("`keelson(?: [a-z][a-z-]*)+`|`([^`]+)`");

  private final MemberReport own;
  private final List<Heard> members;
  private final List<QuotaRule> clientRules;
  private final long leader;

  /** The leader's report, or else this member's. */
  private final MemberReport viewpoint;

  /**
   * What was heard from one member.
   *
   * @param report present if the status is {@link Status#ANSWERED}
   * @param skewSeconds by which its clock is ahead of this member's
   */
  record Heard(Member member, Status status, Optional<MemberReport> report, double skewSeconds) {}

  /**
   * Takes the reports.
   *
   * @param members all of them, including this one
   */
  ClusterPicture(MemberReport own, List<Heard> members, List<QuotaRule> clientRules) {
    this.clientRules = clientRules;
    this.own = own;
    this.members =
        members.stream().sorted(Comparator.comparing(one -> one.member.nameOrId())).toList();
    this.leader = statusOf(own).getLeader();
    this.viewpoint = reports().filter(report -> idOf(report) == leader).findFirst().orElse(own);
  }

  private static StatusResponse statusOf(MemberReport report) {
    return report.getState().getStatus();
  }

  private static long idOf(MemberReport report) {
    return statusOf(report).getHeader().getMemberId();
  }

  private Stream<MemberReport> reports() {
    return members.stream().flatMap(heard -> heard.report.stream());
  }

  ClusterResponse.Builder response(int seriesSeconds) {
    var probes = members.stream().flatMap(heard -> probe(heard).stream()).toList();
    var diagnosis = Diagnosis.of(probes);
    var response =
        ClusterResponse.newBuilder()
            .setHeader(statusOf(own).getHeader())
            .setNowMillis(own.getNowMillis())
            .setVerdict(verdict(diagnosis.stream().anyMatch(found -> found.isImpairment())))
            .addAllFindings(findings(probes, diagnosis))
            .setChecksPending(reports().anyMatch(MemberReport::getMetricsPending))
            .setLeaderId(leader)
            .setLeaderSinceMillis(viewpoint.getLeaderSinceMillis());
    members.forEach(heard -> response.addMembers(state(heard)));
    if (seriesSeconds > 0) {
      long started =
          reports().mapToLong(report -> report.getState().getStartedMillis()).min().orElse(0);
      response.setSeries(
          LoadSeries.merge(
              reports().flatMap(report -> report.getLoadList().stream()).toList(),
              seriesSeconds,
              started / 1_000,
              own.getNowMillis() / 1_000));
    }
    return response;
  }

  private MemberState state(Heard heard) {
    var member = heard.member;
    var state =
        heard
            .report
            .map(report -> report.getState().toBuilder())
            .orElseGet(MemberState::newBuilder);
    heard
        .report
        .map(report -> statusOf(viewpoint).getRaftIndex() - statusOf(report).getRaftAppliedIndex())
        .ifPresent(lag -> state.setLagEntries(Math.max(0, lag)));
    return state
        .setId(member.id())
        .setName(member.nameOrId())
        .setDataDirectoryId(member.incarnation() != 0 ? member.incarnation() : member.id())
        .addAllPeerUrls(member.peerUrls())
        .addAllClientUrls(member.clientUrls())
        .setRole(role(heard))
        .setContact(
            switch (heard.status) {
              case ANSWERED -> Contact.RESPONDED;
              case OLDER -> Contact.OLDER_RELEASE;
              case UNREACHABLE, TIMED_OUT, FAILED -> Contact.NO_RESPONSE;
            })
        .setConnected(isConnected(member))
        .setRoundTripMicros(viewpoint.getLinksOrDefault(member.id(), 0))
        .build();
  }

  private boolean isConnected(Member member) {
    return member.id() == idOf(viewpoint) || viewpoint.containsLinks(member.id());
  }

  private Role role(Heard heard) {
    if (heard.member.learner()) {
      return Role.LEARNER;
    }
    if (heard.member.id() == leader) {
      return Role.LEADER;
    }
    if (heard.report.isPresent()) {
      return statusOf(heard.report.get()).getLeader() == 0 ? Role.CANDIDATE : Role.FOLLOWER;
    }
    return heard.status == Status.OLDER ? Role.FOLLOWER : Role.UNKNOWN;
  }

  private boolean serves(Heard heard) {
    return switch (heard.status) {
      case ANSWERED ->
          heard
              .report
              .filter(
                  report -> statusOf(report).getLeader() != 0 && report.getUnhealthy().isEmpty())
              .isPresent();
      // It may be cut off only from this member, or unable to report.
      case OLDER, UNREACHABLE, FAILED -> isConnected(heard.member);
      case TIMED_OUT -> false;
    };
  }

  private static boolean has(MemberReport report, Condition condition) {
    return report.getState().getConditionsList().contains(condition.id());
  }

  private Verdict verdict(boolean isImpaired) {
    var voters = members.stream().filter(heard -> !heard.member.learner()).toList();
    int responding =
        (int)
            voters.stream()
                .filter(heard -> heard.status == Status.ANSWERED || heard.status == Status.OLDER)
                .count();
    int serving = (int) voters.stream().filter(this::serves).count();
    int spare = serving - (voters.size() / 2 + 1);
    var verdict = Verdict.newBuilder().setVoters(voters.size()).setVotersResponding(responding);
    if (has(viewpoint, Condition.CANNOT_COMMIT)) {
      return verdict
          .setState(Verdict.State.NO_QUORUM)
          .setSummary("Not accepting writes: the leader cannot commit")
          .build();
    }
    if (leader == 0 || spare < 0) {
      return verdict
          .setState(Verdict.State.NO_QUORUM)
          .setSummary(
              responding > voters.size() / 2 ? "Not serving: no leader" : "Not serving: no quorum")
          .build();
    }
    // Such a member serves clients, but cannot complete a majority.
    int stalled =
        (int)
            voters.stream()
                .filter(this::serves)
                .filter(
                    heard ->
                        heard.report.filter(one -> has(one, Condition.WAL_STALLED)).isPresent())
                .count();
    spare = Math.max(0, spare - stalled);
    verdict.setFailuresTolerated(spare);
    // With a leader, the only errors are alarms.
    if (statusOf(own).getErrorsCount() > 0) {
      return verdict
          .setState(Verdict.State.WRITES_REFUSED)
          .setSummary("Refusing writes because of an alarm")
          .build();
    }
    boolean degraded = serving - stalled < voters.size() || isImpaired;
    return verdict
        .setState(degraded ? Verdict.State.DEGRADED : Verdict.State.HEALTHY)
        .setSummary(
            switch (spare) {
              case 0 ->
                  voters.size() == 1
                      ? "Serving from one member"
                      : "Serving, but cannot lose another member";
              case 1 -> "Serving, and can lose one member";
              default -> "Serving, and can lose " + spare + " members";
            })
        .build();
  }

  private static List<Finding> findings(
      List<Probe> probes, List<dev.keelson.server.maintenance.diagnosis.Finding> diagnosis) {

    var prefixes =
        probes.stream()
            .flatMap(probe -> probe.forecast().stream())
            .collect(
                Collectors.toMap(
                    forecast -> Growth.finding(forecast).problem(),
                    Forecast::getPrefix,
                    (first, unused) -> first));
    return diagnosis.stream()
        .map(
            found ->
                Finding.newBuilder()
                    .setLevel(Finding.Level.valueOf(found.level().name()))
                    .setAbout(found.about())
                    .setProblem(found.problem())
                    .setAdvice(found.advice())
                    .setPrefix(prefixes.getOrDefault(found.problem(), ByteString.EMPTY))
                    .addAllCommands(
                        COMMAND
                            .matcher(found.advice())
                            .results()
                            .map(one -> one.group(1))
                            .filter(Objects::nonNull)
                            .toList())
                    .build())
        .toList();
  }

  /** What the doctor would have found at the member's client URL. */
  private Optional<Probe> probe(Heard heard) {
    var url = heard.member.clientUrls().stream().findFirst();
    if (heard.report.isEmpty()) {
      var kind =
          switch (heard.status) {
            case OLDER -> Failure.Kind.OLDER_RELEASE;
            case TIMED_OUT -> Failure.Kind.NO_RESPONSE;
            case UNREACHABLE -> Failure.Kind.UNREACHABLE;
            case FAILED, ANSWERED -> Failure.Kind.NO_REPORT;
          };
      return url.map(endpoint -> Probe.failed(endpoint, new Failure(kind, "")));
    }
    var report = heard.report.get();
    var pages =
        new Probe.Pages(
            new Probe.Health(report.getUnhealthy(), report.getUnhealthyCode()),
            MetricsPage.parse(report.getMetrics() + currentMetrics(report)),
            report.getState().getVersion(),
            report.getAllowsAnyOrigin(),
            heard.skewSeconds);
    return Optional.of(
        new Probe(
            url.orElseGet(heard.member::nameOrId),
            Optional.of(statusOf(report)),
            idOf(report) == idOf(own) ? memberList() : List.of(),
            pages,
            Optional.empty(),
            report.hasForecast() ? Optional.of(report.getForecast()) : Optional.empty(),
            clientRules));
  }

  /** Never empty, so that pending metrics do not count as missing. */
  private static String currentMetrics(MemberReport report) {
    var state = report.getState();
    return report.getLinksMap().keySet().stream()
            .map(peer -> "etcd_network_active_peers{Remote=\"%x\"} 1\n".formatted(peer))
            .collect(Collectors.joining())
        + state.getConditionsList().stream()
            .map("keelson_member_condition{condition=\"%s\"} 1\n"::formatted)
            .collect(Collectors.joining())
        + """
        keelson_member_shedding %s
        keelson_member_lag_seconds %s
        keelson_wal_recent_latency_seconds %s
        """
            .formatted(
                state.getShedding() ? 1 : 0,
                state.getLagMillis() / 1e3,
                state.getWalSyncMicros() / 1e6);
  }

  private List<dev.keelson.api.etcdserverpb.Member> memberList() {
    return members.stream()
        .map(Heard::member)
        .map(
            member ->
                dev.keelson.api.etcdserverpb.Member.newBuilder()
                    .setID(member.id())
                    .setName(member.name())
                    .addAllPeerURLs(member.peerUrls())
                    .addAllClientURLs(member.clientUrls())
                    .setIsLearner(member.learner())
                    .build())
        .toList();
  }
}
