package dev.keelson.server.api.service;

import static dev.keelson.server.api.call.ApiMethod.stream;
import static dev.keelson.server.api.call.ApiMethod.unary;
import static dev.keelson.server.api.call.Right.KEYS;
import static dev.keelson.server.api.call.Right.USER;

import dev.keelson.api.command.Command;
import dev.keelson.api.command.LeaseGrant;
import dev.keelson.api.command.LeaseRevocation;
import dev.keelson.api.etcdserverpb.LeaseGrantRequest;
import dev.keelson.api.etcdserverpb.LeaseGrantResponse;
import dev.keelson.api.etcdserverpb.LeaseGrpc;
import dev.keelson.api.etcdserverpb.LeaseKeepAliveRequest;
import dev.keelson.api.etcdserverpb.LeaseKeepAliveResponse;
import dev.keelson.api.etcdserverpb.LeaseLeasesRequest;
import dev.keelson.api.etcdserverpb.LeaseLeasesResponse;
import dev.keelson.api.etcdserverpb.LeaseRevokeRequest;
import dev.keelson.api.etcdserverpb.LeaseRevokeResponse;
import dev.keelson.api.etcdserverpb.LeaseStatus;
import dev.keelson.api.etcdserverpb.LeaseTimeToLiveRequest;
import dev.keelson.api.etcdserverpb.LeaseTimeToLiveResponse;
import dev.keelson.api.etcdserverpb.ResponseHeader;
import dev.keelson.api.status.EtcdError;
import dev.keelson.server.api.call.Access;
import dev.keelson.server.api.call.Answer;
import dev.keelson.server.api.call.AnswerSource;
import dev.keelson.server.api.call.ApiMethod;
import dev.keelson.server.api.call.CallContext;
import dev.keelson.server.api.call.CallContext.Extent;
import dev.keelson.server.api.call.LinearizableReads;
import dev.keelson.server.api.call.StreamReceiver;
import dev.keelson.server.api.call.StreamSink;
import dev.keelson.server.lease.LeaseTime;
import dev.keelson.server.replication.replica.Completion;
import dev.keelson.server.replication.replica.Outcome;
import dev.keelson.server.state.apply.ApplyResult;
import dev.keelson.server.state.apply.Charge;
import dev.keelson.server.state.apply.WireBytes;
import dev.keelson.server.state.auth.AuthSession;
import dev.keelson.storage.mvcc.ReadMemory;
import dev.keelson.storage.mvcc.ReadView;
import java.util.List;
import java.util.Optional;

/** etcdserverpb.Lease: grants and revocations through the log, times from the leader. */
final class LeaseService {
  /** L2: a longer time is refused. */
  private static final long MAX_TTL_SECONDS = 9_000_000_000L;

  /** MEM-bound: each takes memory on every member. */
  private static final long MAX_LEASES = 1_000_000;

  private final Proposals proposals;
  private final LinearizableReads reads;
  private final Access access;
  private final OutOfSpace space;
  private final LeaseDependencies leases;
  private final ResponseHeaders headers;

  LeaseService(
      Proposals proposals,
      LinearizableReads reads,
      Access access,
      OutOfSpace space,
      LeaseDependencies leases,
      ResponseHeaders headers) {
    this.proposals = proposals;
    this.reads = reads;
    this.access = access;
    this.space = space;
    this.leases = leases;
    this.headers = headers;
  }

  List<ApiMethod<?, ?>> methods() {
    return List.of(
        unary(LeaseGrpc.getLeaseGrantMethod(), this::grant).path("lease/grant").needs(USER),
        unary(LeaseGrpc.getLeaseRevokeMethod(), this::revoke)
            .path("lease/revoke")
            .path("kv/lease/revoke")
            .needs(USER),
        stream(LeaseGrpc.getLeaseKeepAliveMethod(), this::keepAlive)
            .path("lease/keepalive")
            .needs(KEYS),
        unary(LeaseGrpc.getLeaseTimeToLiveMethod(), this::timeToLive)
            .path("lease/timetolive")
            .path("kv/lease/timetolive")
            .needs(USER),
        unary(LeaseGrpc.getLeaseLeasesMethod(), this::list)
            .path("lease/leases")
            .path("kv/lease/leases")
            .needs(USER));
  }

  StreamReceiver<LeaseKeepAliveRequest> keepAlive(StreamSink<LeaseKeepAliveResponse> sink) {
    return LeaseKeepAliveStream.open(this::renew, headers, new LeaseAccess(access, reads), sink);
  }

  private void renew(long lease, Completion<LeaseTime> completion) {
    if (!leases.isStandby().getAsBoolean()) {
      leases.leases().keepAlive(lease, completion);
      return;
    }
    // This member may not have applied the promotion yet.
    reads
        .replica()
        .awaitReadIndex(
            outcome -> {
              if (!leases.isStandby().getAsBoolean()) {
                leases.leases().keepAlive(lease, completion);
              } else {
                completion.complete(
                    new Outcome.Failure<>(
                        outcome instanceof Outcome.Failure<Long>(var error)
                            ? error
                            : EtcdError.NOT_OWNER));
              }
            });
  }

  void grant(LeaseGrantRequest request, CallContext call, Answer<LeaseGrantResponse> answer) {
    if (space.refuses(Charge.LEASE_GRANT, call, answer)) { // before all else (P3)
      return;
    }
    if (request.getTTL() > MAX_TTL_SECONDS) {
      answer.fail(EtcdError.LEASE_TTL_TOO_LARGE);
      return;
    }
    if (leases.leases().stats().leases() >= MAX_LEASES) {
      answer.fail(EtcdError.REQUEST_TOO_MANY_REQUESTS);
      return;
    }
    long id = request.getID() == 0 ? leases.newId() : request.getID();
    long ttl = Math.max(request.getTTL(), leases.minTtlSeconds());
    proposals.propose(
        Command.newBuilder()
            .setLeaseGrant(LeaseGrant.newBuilder().setLeaseId(id).setTtlSeconds(ttl)),
        call,
        answer,
        ApplyResult.LeaseDone.class,
        done ->
            answer.success(
                LeaseGrantResponse.newBuilder()
                    .setHeader(headers.at(done.revision()))
                    .setID(id)
                    .setTTL(ttl)
                    .build()));
  }

  void revoke(LeaseRevokeRequest request, CallContext call, Answer<LeaseRevokeResponse> answer) {
    proposals.propose(
        Command.newBuilder()
            .setLeaseRevocation(LeaseRevocation.newBuilder().setLeaseId(request.getID())),
        call,
        answer,
        ApplyResult.LeaseDone.class,
        done ->
            answer.success(
                LeaseRevokeResponse.newBuilder().setHeader(headers.at(done.revision())).build()));
  }

  void timeToLive(
      LeaseTimeToLiveRequest request, CallContext call, Answer<LeaseTimeToLiveResponse> answer) {
    leases
        .leases()
        .timeToLive(
            request.getID(),
            call.then(
                answer,
                time -> {
                  switch (time) {
                    case LeaseTime.Living living -> living(request, living, call, answer);
                    case LeaseTime.Gone() -> answer.success(gone(request, headers.now()));
                  }
                }));
  }

  private void living(
      LeaseTimeToLiveRequest request,
      LeaseTime.Living living,
      CallContext call,
      Answer<LeaseTimeToLiveResponse> answer) {
    if (!request.getKeys()) {
      answer.success(alive(request, living, headers.now()).build());
      return;
    }
    // The keys are here too, once this member has applied what the leader had when it answered.
    reads.begin(call, answer, () -> withKeys(request, living, call, answer));
  }

  private void withKeys(
      LeaseTimeToLiveRequest request,
      LeaseTime.Living living,
      CallContext call,
      Answer<LeaseTimeToLiveResponse> answer) {
    access.requireToRead(
        AuthSession::anonymousRefusal,
        call,
        answer,
        guard ->
            call.readOrStream(
                Extent.RANGE,
                guard.of(
                    view ->
                        LeaseAccess.readRefusal(guard.session(), request.getID(), view)
                            .ifPresentOrElse(
                                answer::fail,
                                () -> answer.success(withKeys(request, living, view)))),
                guard.ofSource(
                    resources ->
                        streamedKeys(request, living, guard.session(), resources, answer))));
  }

  private Optional<AnswerSource> streamedKeys(
      LeaseTimeToLiveRequest request,
      LeaseTime.Living living,
      AuthSession session,
      AnswerSource.Resources resources,
      Answer<LeaseTimeToLiveResponse> answer) {
    var view = resources.view();
    var refusal = LeaseAccess.readRefusal(session, request.getID(), view);
    var header = headers.at(view.revision());
    if (refusal.isPresent()) {
      answer.fail(refusal.get());
    } else if (view.lease(request.getID()).isEmpty()) {
      answer.success(gone(request, header));
    } else {
      return StreamedLeaseKeys.of(alive(request, living, header).build(), resources, answer);
    }
    return Optional.empty();
  }

  private LeaseTimeToLiveResponse withKeys(
      LeaseTimeToLiveRequest request, LeaseTime.Living living, ReadView view) {
    var header = headers.at(view.revision());
    if (view.lease(request.getID()).isEmpty()) {
      return gone(request, header); // it has ended since
    }
    var response = alive(request, living, header);
    for (var key : view.attachedKeys(request.getID(), ReadMemory.UNBOUNDED)) {
      response.addKeys(WireBytes.of(key));
    }
    return response.build();
  }

  private static LeaseTimeToLiveResponse.Builder alive(
      LeaseTimeToLiveRequest request, LeaseTime.Living living, ResponseHeader header) {
    return LeaseTimeToLiveResponse.newBuilder()
        .setHeader(header)
        .setID(request.getID())
        .setTTL(living.ttlSeconds())
        .setGrantedTTL(living.grantedSeconds());
  }

  /** L10: a lease that is not there has -1 s left, which is no error. */
  private static LeaseTimeToLiveResponse gone(
      LeaseTimeToLiveRequest request, ResponseHeader header) {
    return LeaseTimeToLiveResponse.newBuilder()
        .setHeader(header)
        .setID(request.getID())
        .setTTL(-1)
        .build();
  }

  void list(LeaseLeasesRequest request, CallContext call, Answer<LeaseLeasesResponse> answer) {
    leases.leases().list(call.then(answer, ids -> list(ids, call, answer)));
  }

  /** A caller that may not read the keys of all leases is told of none. */
  private void list(List<Long> ids, CallContext call, Answer<LeaseLeasesResponse> answer) {
    access.requireToRead(
        AuthSession::anonymousRefusal,
        call,
        answer,
        guard -> {
          if (guard.session().isAdmin()) {
            answer.success(listed(ids));
          } else {
            call.read(
                Extent.RANGE,
                guard.of(
                    view ->
                        LeaseAccess.readRefusal(guard.session(), ids, view)
                            .ifPresentOrElse(answer::fail, () -> answer.success(listed(ids)))));
          }
        });
  }

  private LeaseLeasesResponse listed(List<Long> ids) {
    var response = LeaseLeasesResponse.newBuilder().setHeader(headers.now());
    for (long id : ids) {
      response.addLeases(LeaseStatus.newBuilder().setID(id));
    }
    return response.build();
  }
}
