package dev.keelson.cli.doctor;

import dev.keelson.api.etcdserverpb.MaintenanceGrpc;
import dev.keelson.api.etcdserverpb.Member;
import dev.keelson.api.etcdserverpb.MemberListResponse;
import dev.keelson.api.etcdserverpb.StatusRequest;
import dev.keelson.api.etcdserverpb.StatusResponse;
import dev.keelson.api.status.EtcdError;
import dev.keelson.cli.ctl.AnonymousCheck;
import dev.keelson.cli.ctl.Arguments;
import dev.keelson.cli.ctl.CtlCommand;
import dev.keelson.cli.ctl.CtlException;
import dev.keelson.cli.ctl.Endpoints;
import dev.keelson.cli.ctl.MemberPages;
import dev.keelson.cli.ctl.Session;
import dev.keelson.cli.ctl.Stream;
import dev.keelson.cli.ctl.print.Format;
import dev.keelson.cli.ctl.print.Overview;
import dev.keelson.cli.ctl.print.Printer.EndpointStatus;
import dev.keelson.client.KeelsonException;
import dev.keelson.server.maintenance.diagnosis.Builds;
import dev.keelson.server.maintenance.diagnosis.Probe;
import dev.keelson.server.maintenance.diagnosis.SplitCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** {@code status}: prints the state of each member of the cluster. */
public final class StatusCommand implements CtlCommand {
  @Override
  public String name() {
    return "status";
  }

  @Override
  public String summary() {
    return "show the status of every member";
  }

  @Override
  public List<Format> formats() {
    return List.of(Format.SIMPLE, Format.JSON, Format.FIELDS, Format.TABLE);
  }

  @Override
  public int run(Arguments arguments, Session session) throws CtlException {
    MemberListResponse list = members(session);
    List<Member> members = list.getMembersList();
    boolean likeEtcdctl = arguments.isGiven("write-out");
    var asked = new Asked(list.getHeader().getClusterId());
    // The user's endpoints are known to work from here; those that the members advertise may not.
    List<String> given = session.settings().endpoints();
    var waiting = startWaitingReasons(likeEtcdctl ? List.of() : given, session);
    asked.ask(session, given);
    if (asked.failures.containsValue(EtcdError.OTHER_CLUSTER.message())) {
      session.terminal().say("Warning: --endpoints belong to different clusters; showing only one");
    }
    List<String> others = new ArrayList<>();
    for (Member member : members) {
      if (!asked.answers.containsKey(member.getID()) && member.getClientURLsCount() > 0) {
        others.add(bare(member.getClientURLs(0)));
      }
    }
    others.removeAll(asked.failures.keySet());
    var othersWaiting = startWaitingReasons(likeEtcdctl ? List.of() : others, session);
    others.removeAll(asked.unfitForLogin(session, others));
    if (!others.isEmpty()) {
      try (var rest = session.at(others)) {
        asked.ask(rest, others);
      } catch (KeelsonException e) { // none of them accepts the login
        others.forEach(endpoint -> asked.failures.put(endpoint, session.line(e)));
      }
    }
    for (var reasons : List.of(waiting, othersWaiting)) {
      reasons.join().forEach((endpoint, why) -> asked.waiting.put(bare(endpoint), why));
    }
    int exitCode = print(members, asked, session, likeEtcdctl);
    if (!likeEtcdctl && asked.answers.size() > 1) {
      warnOfMixedBuilds(members, asked, session);
    }
    var split = findSplit(asked.statuses, session);
    split.ifPresent(session.terminal()::say);
    return split.isPresent() ? CtlException.FAILED : exitCode;
  }

  /** A process that has not joined holds calls until they time out, so the others are asked too. */
  private static MemberListResponse members(Session session) throws CtlException {
    try {
      return EndpointProbe.members(session);
    } catch (CtlException | KeelsonException e) {
      var endpoints = session.settings().endpoints();
      var waiting = waitingReasons(endpoints, session);
      if (waiting.isEmpty()) {
        throw e;
      }
      var others = endpoints.stream().filter(one -> !waiting.containsKey(one)).toList();
      var lists = Endpoints.askAll(others, session, (_, own) -> EndpointProbe.members(own));
      var first = waiting.entrySet().iterator().next();
      return Endpoints.answers(lists).stream()
          .findFirst()
          .orElseThrow(
              () ->
                  CtlException.failed(
                      first.getKey() + " is running but not serving: " + first.getValue()));
    }
  }

  /** In the background, so that a member that does not respond costs only one timeout. */
  private static CompletableFuture<Map<String, String>> startWaitingReasons(
      List<String> endpoints, Session session) {
    var all = List.copyOf(endpoints);
    return CompletableFuture.supplyAsync(
        () -> waitingReasons(all, session), task -> new Thread(task, "ask-health").start());
  }

  /** What the processes at these endpoints wait for, by endpoint. */
  private static Map<String, String> waitingReasons(List<String> endpoints, Session session) {
    var reasons = new LinkedHashMap<String, String>();
    for (var one : Endpoints.askAll(endpoints, session, EndpointProbe::health)) {
      one.answer()
          .flatMap(Probe.Health::waitsFor)
          .ifPresent(why -> reasons.put(one.endpoint(), why.healthText()));
    }
    return reasons;
  }

  /** On standard error, so that the table keeps its form. */
  private static void warnOfMixedBuilds(List<Member> members, Asked asked, Session session) {
    var names = new HashMap<String, String>();
    for (Member member : members) {
      EndpointStatus answer = asked.answers.get(member.getID());
      if (answer != null) {
        names.put(answer.endpoint(), member.getName());
      }
    }
    var builds = new HashMap<String, String>();
    var http = new MemberPages(session.settings());
    for (var one :
        Endpoints.askAll(
            List.copyOf(names.keySet()),
            session,
            (endpoint, _) -> Builds.of(http.getOrEmpty(endpoint, "/version")))) {
      builds.put(names.getOrDefault(one.endpoint(), ""), one.answer().orElse(""));
    }
    Builds.differences(builds)
        .ifPresent(all -> session.terminal().say("Warning: unfinished upgrade: " + all));
  }

  /** Doctor's probes are expensive, so they are sent only if the statuses leave a doubt. */
  private static Optional<String> findSplit(Map<String, StatusResponse> statuses, Session session) {
    if (!SplitCluster.isPossible(statuses.values())) {
      return Optional.empty();
    }
    return SplitCluster.of(EndpointProbe.ofAll(List.copyOf(statuses.keySet()), _ -> 0, session))
        .map(
            split ->
                "Warning: %s %s. %s".formatted(split.about(), split.problem(), split.advice()));
  }

  private static String bare(String url) {
    return url.startsWith("http://") ? url.substring("http://".length()) : url;
  }

  private static int print(
      List<Member> members, Asked asked, Session session, boolean likeEtcdctl) {
    var known = new ArrayList<EndpointStatus>();
    var overview = new Overview(session.out());
    boolean all = true;
    for (Member member : byName(members, likeEtcdctl)) {
      EndpointStatus answer = asked.answers.get(member.getID());
      if (answer != null) {
        known.add(answer);
        overview.add(member, answer, Optional.ofNullable(asked.waiting.get(answer.endpoint())));
        continue;
      }
      all = false;
      String endpoint = member.getClientURLsCount() == 0 ? "" : bare(member.getClientURLs(0));
      String otherwise =
          endpoint.isEmpty() ? "it has not joined yet" : "another member responds at this address";
      String why =
          asked.waiting.getOrDefault(endpoint, asked.failures.getOrDefault(endpoint, otherwise));
      if (likeEtcdctl) {
        session
            .terminal()
            .say("Failed to get the status of endpoint " + endpoint + " (" + why + ")");
      }
      overview.add(
          member, endpoint, asked.waiting.containsKey(endpoint) ? why : "no response: " + why);
    }
    if (likeEtcdctl) {
      session.printer().statuses(known);
    } else {
      overview.print();
    }
    return all ? 0 : CtlException.FAILED;
  }

  /** Sorts by name; etcdctl keeps the order of ids. */
  private static List<Member> byName(List<Member> members, boolean likeEtcdctl) {
    return likeEtcdctl
        ? members
        : members.stream().sorted(Comparator.comparing(Member::getName)).toList();
  }

  /** The answers by member, and the failures by endpoint. */
  private static final class Asked {
    private final Map<Long, EndpointStatus> answers = new HashMap<>();
    private final Map<String, String> failures = new HashMap<>();
    private final Map<String, String> waiting = new HashMap<>();

    /** By endpoint, because copies of a member respond under one ID. */
    private final Map<String, StatusResponse> statuses = new LinkedHashMap<>();

    private final long clusterId;

    Asked(long clusterId) {
      this.clusterId = clusterId;
    }

    /** Records as failed, and returns, the endpoints that must not receive the credentials. */
    List<String> unfitForLogin(Session session, List<String> endpoints) {
      var unfit = new ArrayList<String>();
      for (var one :
          Endpoints.askAll(
              endpoints,
              session,
              (_, own) -> AnonymousCheck.forbidsLoginWithoutRetry(own, clusterId))) {
        if (one.answer().orElse(true)) {
          unfit.add(one.endpoint());
          failures.put(
              one.endpoint(),
              one.answer().isEmpty() ? one.failure() : EtcdError.OTHER_CLUSTER.message());
        }
      }
      return unfit;
    }

    /** Asks all endpoints at the same time, once each. */
    void ask(Session session, List<String> endpoints) throws CtlException {
      var method = MaintenanceGrpc.getStatusMethod();
      var calls = new LinkedHashMap<String, Stream<StatusRequest, StatusResponse>>();
      for (String endpoint : endpoints) {
        var call = new Stream<>(session.client().raw(), method, endpoint);
        call.sendLast(StatusRequest.getDefaultInstance());
        calls.put(endpoint, call);
      }
      try {
        for (var call : calls.entrySet()) {
          take(call.getKey(), call.getValue(), session.settings().commandTimeout());
        }
      } catch (InterruptedException e) {
        throw CtlException.interrupted();
      } finally {
        calls.values().forEach(Stream::close);
      }
    }

    private void accept(String endpoint, StatusResponse status) {
      if (status.getHeader().getClusterId() == clusterId) {
        answers.put(status.getHeader().getMemberId(), new EndpointStatus(bare(endpoint), status));
        statuses.put(endpoint, status);
      } else {
        failures.put(bare(endpoint), EtcdError.OTHER_CLUSTER.message());
      }
    }

    private void take(String endpoint, Stream<StatusRequest, StatusResponse> call, Duration timeout)
        throws InterruptedException {
      try {
        call.next(timeout)
            .ifPresentOrElse(
                status -> accept(endpoint, status),
                () -> failures.put(bare(endpoint), "request timed out"));
      } catch (Stream.Ended e) {
        failures.put(bare(endpoint), String.valueOf(e.status().getDescription()));
      }
    }
  }
}
