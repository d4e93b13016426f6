package dev.keelson.client;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.keelson.api.etcdserverpb.LeaseGrantRequest;
import dev.keelson.api.etcdserverpb.LeaseGrantResponse;
import dev.keelson.api.etcdserverpb.LeaseGrpc;
import dev.keelson.api.etcdserverpb.LeaseKeepAliveRequest;
import dev.keelson.api.etcdserverpb.LeaseKeepAliveResponse;
import dev.keelson.api.etcdserverpb.LeaseTimeToLiveRequest;
import dev.keelson.api.etcdserverpb.LeaseTimeToLiveResponse;
import dev.keelson.api.status.EtcdError;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.ArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Leases that share a stream, which a member may end because of one of them. */
@Timeout(120)
@Tag("full")
class LeaseRenewalTest {
  private static final Duration RENEWED = ofHours(1);

  private final Granting granting = new Granting();
  private ScriptedMember member;
  private KeelsonClient client;

  /** Grants everything; each renewal is for an hour, so that it can be recognised. */
  private static final class Granting extends LeaseGrpc.LeaseImplBase {
    private volatile long refused;
    private volatile boolean late;

    @Override
    public void leaseGrant(LeaseGrantRequest request, StreamObserver<LeaseGrantResponse> to) {
      long ttl = late ? 0 : request.getTTL(); // the lease is gone
      to.onNext(LeaseGrantResponse.newBuilder().setID(request.getID()).setTTL(ttl).build());
      to.onCompleted();
    }

    @Override
    public void leaseTimeToLive(
        LeaseTimeToLiveRequest request, StreamObserver<LeaseTimeToLiveResponse> to) {
      to.onNext(
          LeaseTimeToLiveResponse.newBuilder()
              .setID(request.getID())
              .setTTL(9)
              .setGrantedTTL(9)
              .build());
      to.onCompleted();
    }

    @Override
    public StreamObserver<LeaseKeepAliveRequest> leaseKeepAlive(
        StreamObserver<LeaseKeepAliveResponse> to) {
      return new StreamObserver<>() {
        private boolean ended;

        @Override
        public void onNext(LeaseKeepAliveRequest request) {
          if (!ended && request.getID() == refused) {
            ended = true;
            to.onError(ScriptedMember.failure(EtcdError.PERMISSION_DENIED));
          } else if (!ended) {
            var renewal = LeaseKeepAliveResponse.newBuilder().setID(request.getID());
            to.onNext(renewal.setTTL(RENEWED.toSeconds()).build());
          }
        }

        @Override
        public void onError(Throwable cause) {}

        @Override
        public void onCompleted() {}
      };
    }
  }

  @BeforeEach
  void open() {
    member = new ScriptedMember(granting);
    client = KeelsonClient.connect(member.endpoint());
  }

  @AfterEach
  void close() {
    client.close();
    member.close();
  }

  private static void awaitRenewal(KeptLease lease) {
    await()
        .atMost(ofSeconds(60))
        .until(() -> !lease.isAlive() || lease.remaining().compareTo(RENEWED.dividedBy(2)) > 0);
    assertThat(lease.isAlive()).isTrue();
  }

  @Test
  void aLeaseThatMayNotBeRenewedEndsNoOther() {
    KeptLease refused = client.leases().keep(ofSeconds(9));
    granting.refused = refused.id();
    var others = new ArrayList<KeptLease>();
    for (int i = 0; i < 5; i++) {
      others.add(client.leases().keep(ofSeconds(9)));
    }

    others.forEach(LeaseRenewalTest::awaitRenewal);

    await()
        .atMost(ofMinutes(1))
        .untilAsserted(
            () ->
                assertThat(refused.ended().toCompletableFuture())
                    .isCompletedWithValue(KeptLease.End.NOT_RENEWED));
  }

  @Test
  void aRepeatedGrantWhoseLeaseHasExpiredReportsItAsNotFound() {
    var expired =
        new LeaseGrpc.LeaseImplBase() {
          @Override
          public void leaseGrant(LeaseGrantRequest request, StreamObserver<LeaseGrantResponse> to) {
            to.onError(ScriptedMember.failure(EtcdError.LEASE_EXIST));
          }

          @Override
          public void leaseTimeToLive(
              LeaseTimeToLiveRequest request, StreamObserver<LeaseTimeToLiveResponse> to) {
            to.onNext(LeaseTimeToLiveResponse.newBuilder().setTTL(-1).build());
            to.onCompleted();
          }
        };
    try (var other = new ScriptedMember(expired);
        var late = KeelsonClient.connect(other.endpoint())) {
      assertThatThrownBy(() -> late.leases().keep(ofSeconds(9)))
          .isInstanceOf(NotFoundException.class);
    }
  }

  @Test
  void aLeaseThatIsKeptTwiceIsRenewedForBoth() {
    KeptLease first = client.leases().keep(ofSeconds(9));
    KeptLease second = client.leases().keepExisting(first.id());

    awaitRenewal(first);
    awaitRenewal(second);
  }

  @Test
  void aLeaseWhoseGrantTookLongerThanItsLifeIsLookedAt() {
    granting.late = true;

    assertThat(client.leases().keep(ofSeconds(9)).isAlive()).isTrue();
  }
}
