package dev.keelson.server.api.service;

import static dev.keelson.server.api.call.ApiMethod.stream;
import static dev.keelson.server.api.call.ApiMethod.unary;
import static dev.keelson.server.api.call.Right.PARTS;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.RangeResponse;
import dev.keelson.api.etcdserverpb.ResponseHeader;
import dev.keelson.api.etcdserverpb.TxnRequest;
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
import dev.keelson.server.api.call.Access;
import dev.keelson.server.api.call.Answer;
import dev.keelson.server.api.call.ApiMethod;
import dev.keelson.server.api.call.CallContext;
import dev.keelson.server.api.call.LinearizableReads;
import dev.keelson.server.api.call.StreamReceiver;
import dev.keelson.server.api.call.StreamSink;
import java.util.List;
import java.util.function.Consumer;

/** v3electionpb.Election: elections of keys, leases and watches (E1 to E8). */
final class ElectionService {
  private static final String LEADER_MISSING = "\"leader\" field must be provided";

  private final KvService kv;
  private final SessionLeases sessions;
  private final KeyWatch watch;
  private final LinearizableReads reads;
  private final ResponseHeaders headers;
  private final Access access;

  ElectionService(
      KvService kv,
      SessionLeases sessions,
      KeyWatch watch,
      LinearizableReads reads,
      ResponseHeaders headers,
      Access access) {
    this.kv = kv;
    this.sessions = sessions;
    this.watch = watch;
    this.reads = reads;
    this.headers = headers;
    this.access = access;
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

  void campaign(CampaignRequest request, CallContext call, Answer<CampaignResponse> answer) {
    sessions.with(
        request.getLease(),
        call,
        answer,
        lease -> {
          var candidacy = new Candidacy(request, lease, call, answer);
          kv.txn(
              QueueKeys.stand(candidacy.prefix(), candidacy.key(), request.getValue(), lease),
              call.detachedOnceProposed(), // E3: a cancelled call leaves no key behind
              new UnknownErrors<TxnResponse>(response -> stand(candidacy, response), answer));
        });
  }

  /** A campaign under way. */
  private record Candidacy(
      CampaignRequest request, long lease, CallContext call, Answer<CampaignResponse> answer) {
    ByteString prefix() {
      return QueueKeys.prefix(request.getName());
    }

    ByteString key() {
      return QueueKeys.key(request.getName(), lease);
    }

    /** E1, E2: the header is that of the first transaction. */
    void won(QueueWaiter waiter, long createRevision, ResponseHeader header) {
      waiter.hold();
      var leader =
          LeaderKey.newBuilder()
              .setName(request.getName())
              .setKey(key())
              .setRev(createRevision)
              .setLease(lease);
      answer.success(CampaignResponse.newBuilder().setHeader(header).setLeader(leader).build());
    }
  }

  private void stand(Candidacy candidacy, TxnResponse response) {
    var position = QueuePosition.of(response);
    // The callbacks must not capture the response or the position, which contain stored values.
    var header = response.getHeader();
    long createRevision = position.createRevision();
    boolean isFirst = position.isFirst();
    var waiter =
        new QueueWaiter(
            kv,
            watch,
            candidacy.call,
            candidacy.prefix(),
            candidacy.key(),
            createRevision,
            reached -> candidacy.won(reached, createRevision, header),
            candidacy.answer);
    if (!isFirst || SessionLeases.isOfCall(candidacy.request.getLease())) {
      waiter.guard();
    }
    Runnable wait =
        () -> {
          if (isFirst) {
            candidacy.won(waiter, createRevision, header);
          } else {
            waiter.await();
          }
        };
    var value = candidacy.request.getValue();
    if (position.found().isEmpty() || position.found().get().getValue().equals(value)) {
      wait.run();
    } else {
      // E2: the same lease with another value.
      var txn = QueueKeys.proclaim(candidacy.key(), createRevision, value, candidacy.lease);
      ifLeader(txn, candidacy.call, candidacy.answer, unused -> wait.run());
    }
  }

  /** Runs a transaction that succeeds only while the leader's key exists. */
  private void ifLeader(
      TxnRequest txn, CallContext call, Answer<?> answer, Consumer<ResponseHeader> then) {
    kv.txn(
        txn,
        call,
        new UnknownErrors<TxnResponse>(
            response -> {
              if (response.getSucceeded()) {
                then.accept(response.getHeader());
              } else {
                answer.fail(StatusCode.UNKNOWN, "election: not leader");
              }
            },
            answer));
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
            ifLeader(
                QueueKeys.proclaim(leader.getKey(), leader.getRev(), request.getValue(), lease),
                call,
                answer,
                header -> answer.success(ProclaimResponse.newBuilder().setHeader(header).build())));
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
        sink, kv.rates().untilBlocked(sink, send), watch, access, reads, headers);
  }
}
