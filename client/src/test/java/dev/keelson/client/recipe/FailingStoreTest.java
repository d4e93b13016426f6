package dev.keelson.client.recipe;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.keelson.api.etcdserverpb.DeleteRangeResponse;
import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.LeaseGrantRequest;
import dev.keelson.api.etcdserverpb.LeaseGrantResponse;
import dev.keelson.api.etcdserverpb.LeaseGrpc;
import dev.keelson.api.etcdserverpb.LeaseRevokeRequest;
import dev.keelson.api.etcdserverpb.LeaseRevokeResponse;
import dev.keelson.api.etcdserverpb.PutResponse;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.etcdserverpb.RangeResponse;
import dev.keelson.api.etcdserverpb.ResponseHeader;
import dev.keelson.api.etcdserverpb.ResponseOp;
import dev.keelson.api.etcdserverpb.TxnRequest;
import dev.keelson.api.etcdserverpb.TxnResponse;
import dev.keelson.api.mvccpb.KeyValue;
import dev.keelson.api.status.EtcdError;
import dev.keelson.api.status.StatusCode;
import dev.keelson.client.Bytes;
import dev.keelson.client.CallReport;
import dev.keelson.client.ClientObserver;
import dev.keelson.client.Deadline;
import dev.keelson.client.IndefiniteException;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.KeptLease;
import dev.keelson.client.ScriptedMember;
import dev.keelson.client.SpaceExceededException;
import io.grpc.stub.StreamObserver;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Queues in a store that refuses calls or does not report their results. */
@Timeout(120)
class FailingStoreTest {
  private static final ResponseHeader HEADER = ResponseHeader.newBuilder().setRevision(7).build();
  private static final DeleteRangeResponse DELETED =
      DeleteRangeResponse.newBuilder().setDeleted(1).build();

  private final Line line = new Line();
  private final Queue<CallReport> failed = new ConcurrentLinkedQueue<>();
  private final Queue<Long> revoked = new ConcurrentLinkedQueue<>();
  private ScriptedMember member;
  private KeelsonClient client;
  private KeelsonClient patient;
  private KeptLease session;

  /** An empty queue, whose calls to enter and to leave fail as scripted. */
  private static final class Line extends KVGrpc.KVImplBase {
    private final AtomicInteger withdrawn = new AtomicInteger();
    private volatile EtcdError entering = EtcdError.TIMEOUT;
    private volatile boolean overloaded;
    private volatile boolean standing;
    private volatile boolean accepts;

    @Override
    public void range(RangeRequest request, StreamObserver<RangeResponse> answer) {
      answer.onNext(RangeResponse.newBuilder().setHeader(HEADER).build());
      answer.onCompleted();
    }

    @Override
    public void txn(TxnRequest request, StreamObserver<TxnResponse> answer) {
      boolean enters = request.getSuccess(0).hasRequestPut();
      if (overloaded) {
        answer.onError(ScriptedMember.failure(EtcdError.REQUEST_TOO_MANY_REQUESTS));
      } else if (enters && accepts) {
        var put = ResponseOp.newBuilder().setResponsePut(PutResponse.getDefaultInstance());
        answer.onNext(
            TxnResponse.newBuilder()
                .setHeader(HEADER)
                .setSucceeded(true)
                .addResponses(put)
                .build());
        answer.onCompleted();
      } else if (enters && standing) {
        answer.onNext(leader());
        answer.onCompleted();
      } else if (enters) {
        answer.onError(ScriptedMember.failure(entering));
      } else {
        withdrawn.incrementAndGet();
        var deleted = ResponseOp.newBuilder().setResponseDeleteRange(DELETED);
        answer.onNext(
            TxnResponse.newBuilder()
                .setHeader(HEADER)
                .setSucceeded(true)
                .addResponses(deleted)
                .build());
        answer.onCompleted();
      }
    }

    private static TxnResponse leader() {
      var key = KeyValue.newBuilder().setValue(Bytes.of("me").toByteString()).setCreateRevision(5);
      var found = RangeResponse.newBuilder().setHeader(HEADER).addKvs(key);
      return TxnResponse.newBuilder()
          .setHeader(HEADER)
          .addResponses(ResponseOp.newBuilder().setResponseRange(found))
          .build();
    }
  }

  @BeforeEach
  void enter() {
    var leases =
        new LeaseGrpc.LeaseImplBase() {
          @Override
          public void leaseRevoke(
              LeaseRevokeRequest request, StreamObserver<LeaseRevokeResponse> answer) {
            revoked.add(request.getID());
            answer.onNext(LeaseRevokeResponse.getDefaultInstance());
            answer.onCompleted();
          }

          @Override
          public void leaseGrant(
              LeaseGrantRequest request, StreamObserver<LeaseGrantResponse> answer) {
            answer.onNext(
                LeaseGrantResponse.newBuilder()
                    .setID(request.getID())
                    .setTTL(request.getTTL())
                    .build());
            answer.onCompleted();
          }
        };
    member = new ScriptedMember(line, leases);
    client =
        KeelsonClient.builder()
            .endpoints(member.endpoint())
            .callTimeout(ofSeconds(3))
            .observer(observer())
            .build();
    patient = KeelsonClient.connect(member.endpoint());
    session = patient.leases().keep(ofMinutes(60));
  }

  private ClientObserver observer() {
    return new ClientObserver() {
      @Override
      public Observation callStarted(String method) {
        return report -> {
          if (report.code() != StatusCode.OK) {
            failed.add(report);
            line.overloaded = false;
            line.standing = method.endsWith("Txn") && line.entering == EtcdError.STOPPED;
          }
        };
      }
    };
  }

  @AfterEach
  void leave() {
    client.close();
    patient.close();
    member.close();
  }

  @Test
  void aLockIsGivenBackThoughTheStoreWasOverloaded() throws Exception {
    line.accepts = true;
    var own = client.leases().keep(ofMinutes(60));
    var held =
        client
            .coordination()
            .claim(own, Bytes.of("m/1"), Bytes.EMPTY, Deadline.never())
            .orElseThrow();
    line.overloaded = true;

    held.close();

    await().atMost(ofSeconds(60)).until(() -> line.withdrawn.get() == 1);
    assertThat(failed).isNotEmpty();
  }

  @Test
  void whoCannotBeSureToStandInLineLeavesItInTime() throws Exception {
    assertThat(new FencedMutex(client, session, "m").tryLock(ofMillis(100))).isEmpty();
    await().atMost(ofSeconds(60)).until(() -> line.withdrawn.get() == 1);
  }

  @Test
  void nobodyWaitsForAnAlarmToEnd() {
    var mutex = new FencedMutex(client, session, "m");
    line.entering = EtcdError.NO_SPACE;
    assertThatThrownBy(mutex::lock).isInstanceOf(SpaceExceededException.class);
    line.entering = EtcdError.CORRUPT;
    assertThatThrownBy(mutex::lock).isInstanceOf(IndefiniteException.class);
    await().atMost(ofSeconds(60)).until(() -> line.withdrawn.get() == 2);
  }

  @Test
  void aSecondCandidacyOfALeaderIsNotTakenForTheFirst() {
    line.entering = EtcdError.STOPPED; // and then its first candidacy is found

    assertThatThrownBy(() -> new Election(client, "e").campaign(session, Bytes.of("me")))
        .isInstanceOf(IllegalStateException.class);
    assertThat(line.withdrawn).hasValue(0);
  }

  /** A restarted store extends it, and a successor would wait for its keys. */
  @Test
  void leaseThatWasNotRenewedIsStillRevoked() {
    var lease = patient.leases().keep(ofSeconds(5));
    assertThat(lease.ended().toCompletableFuture().join()).isEqualTo(KeptLease.End.NOT_RENEWED);

    lease.close();

    await().atMost(ofSeconds(60)).until(() -> revoked.contains(lease.id()));
  }
}
