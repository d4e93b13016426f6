package dev.keelson.server.api.service;

import static dev.keelson.server.api.call.ApiMethod.stream;
import static dev.keelson.server.api.call.ApiMethod.unary;
import static dev.keelson.server.api.call.Right.PARTS;

import dev.keelson.api.etcdserverpb.RangeResponse;
import dev.keelson.api.etcdserverpb.TxnResponse;
import dev.keelson.api.status.EtcdError;
import dev.keelson.api.status.StatusCode;
import dev.keelson.api.v3electionpb.CampaignRequest;
import dev.keelson.api.v3electionpb.CampaignResponse;
import dev.keelson.api.v3electionpb.ElectionGrpc;
import dev.keelson.api.v3electionpb.LeaderKey;
import dev.keelson.api.v3electionpb.LeaderRequest;
import dev.keelson.api.v3electionpb.LeaderResponse;
import dev.keelson.api.v3electionpb.ProclaimRequest;
import dev.keelson.api.v3electionpb.ProclaimResponse;
import dev.keelson.api.v3electionpb.ResignRequest;
import dev.keelson.api.v3electionpb.ResignResponse;
import dev.keelson.server.api.call.Answer;
import dev.keelson.server.api.call.ApiMethod;
import dev.keelson.server.api.call.CallContext;
import dev.keelson.server.api.call.StreamReceiver;
import dev.keelson.server.api.call.StreamSink;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** v3electionpb.Election: elections of keys, leases and watches (E1 to E8). */
final class ElectionService {
  private static final String LEADER_MISSING = "\"leader\" field must be provided";
  private static final String KEY_LOST = "election: session is expired";

  private final KvService kv;
  private final SessionLeases sessions;
  private final Queues queues;

  ElectionService(Queues queues) {
    this.kv = queues.kv();
    this.sessions = queues.sessions();
    this.queues = queues;
  }

  List<ApiMethod<?, ?>> methods() {
    return List.of(
        unary(ElectionGrpc.getCampaignMethod(), this::campaign)
            .path("election/campaign")
            .needs(PARTS),
        unary(ElectionGrpc.getProclaimMethod(), this::proclaim)
            .path("election/proclaim")
            .needs(PARTS),
        unary(ElectionGrpc.getLeaderMethod(), this::leader).path("election/leader").needs(PARTS),
        stream(ElectionGrpc.getObserveMethod(), this::observe)
            .path("election/observe")
            .needs(PARTS),
        unary(ElectionGrpc.getResignMethod(), this::resign).path("election/resign").needs(PARTS));
  }

  /** E1, E2: the header is that of the transaction that joined the queue. */
  void campaign(CampaignRequest request, CallContext call, Answer<CampaignResponse> answer) {
    queues.join(
        new Queues.Request(
            request.getName(), request.getLease(), Optional.of(request.getValue()), KEY_LOST),
        call,
        answer,
        grant -> {
          var leader =
              LeaderKey.newBuilder()
                  .setName(request.getName())
                  .setKey(grant.key())
                  .setRev(grant.createRevision())
                  .setLease(grant.lease());
          answer.success(
              CampaignResponse.newBuilder().setHeader(grant.joined()).setLeader(leader).build());
        });
  }

  /** E4: only the key that won may speak; E8: without a lease it gets one. */
  void proclaim(ProclaimRequest request, CallContext call, Answer<ProclaimResponse> answer) {
    if (!request.hasLeader()) {
      answer.fail(StatusCode.UNKNOWN, LEADER_MISSING);
      return;
    }
    var leader = request.getLeader();
    sessions.with(
        leader.getLease(),
        call,
        answer,
        lease ->
            kv.txn(
                QueueKeys.proclaim(leader.getKey(), leader.getRev(), request.getValue(), lease),
                call,
                new UnknownErrors<TxnResponse>(
                    response -> {
                      if (response.getSucceeded()) {
                        answer.success(
                            ProclaimResponse.newBuilder().setHeader(response.getHeader()).build());
                      } else {
                        answer.fail(StatusCode.UNKNOWN, "election: not leader");
                      }
                    },
                    answer)));
  }

  /** E5: deletes the key that won, if it is still that one. */
  void resign(ResignRequest request, CallContext call, Answer<ResignResponse> answer) {
    if (!request.hasLeader()) {
      answer.fail(StatusCode.UNKNOWN, LEADER_MISSING);
      return;
    }
    var leader = request.getLeader();
    sessions.with(
        leader.getLease(),
        call,
        answer,
        unused ->
            kv.txn(
                QueueKeys.leave(leader.getKey(), leader.getRev()),
                call,
                new UnknownErrors<TxnResponse>(
                    response ->
                        answer.success(
                            ResignResponse.newBuilder().setHeader(response.getHeader()).build()),
                    answer)));
  }

  /** E6: the oldest key under the name leads. */
  void leader(LeaderRequest request, CallContext call, Answer<LeaderResponse> answer) {
    kv.range(
        QueueKeys.first(QueueKeys.prefix(request.getName())),
        call,
        new UnknownErrors<RangeResponse>(
            found -> {
              if (kv.isStandby()) {
                answer.fail(EtcdError.NOT_OWNER);
              } else if (found.getKvsCount() == 0) {
                answer.fail(StatusCode.UNKNOWN, "election: no leader");
              } else {
                answer.success(
                    LeaderResponse.newBuilder()
                        .setHeader(found.getHeader())
                        .setKv(found.getKvs(0))
                        .build());
              }
            },
            answer));
  }

  /** E7: the leader, all that it proclaims, and then the next. */
  StreamReceiver<LeaderRequest> observe(StreamSink<LeaderResponse> sink) {
    Consumer<LeaderResponse> send =
        response -> {
          if (kv.isStandby()) {
            sink.fail(EtcdError.NOT_OWNER);
          } else {
            sink.send(response);
          }
        };
    return new ObserveStream(
        sink,
        kv.rates().untilBlocked(sink, send),
        queues.watch(),
        kv.access(),
        queues.reads(),
        queues.headers());
  }
}
