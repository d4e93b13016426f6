package dev.keelson.client;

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
import dev.keelson.api.etcdserverpb.ResponseHeader;
import dev.keelson.api.etcdserverpb.TxnRequest;
import dev.keelson.api.etcdserverpb.TxnResponse;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Closing a client waits for the removal of keys whose creation or removal is in progress. */
@Timeout(120)
@Tag("safety")
class ClosingClientTest {
  private static final Bytes KEY = Bytes.of("key");
  private static final Duration TTL = Duration.ofHours(1);

  private final CompletableFuture<Void> created = new CompletableFuture<>();
  private final CompletableFuture<Void> confirmCreation = new CompletableFuture<>();
  private final CompletableFuture<Void> removed = new CompletableFuture<>();
  private final CompletableFuture<Void> confirmRemoval = new CompletableFuture<>();
  private final ScriptedMember member = new ScriptedMember(new Keys(), new Grants());
  private final KeelsonClient client =
      KeelsonClient.builder().endpoints(member.endpoint()).callTimeout(TTL).build();

  @AfterEach
  void close() {
    confirmCreation.complete(null);
    confirmRemoval.complete(null);
    client.close();
    member.close();
  }

  @Test
  void keptKeyWithoutAResponseIsRemoved() {
    Background.start(new FutureTask<>(() -> client.leases().keepKey(KEY, KEY, TTL)));
    created.join();

    assertWaitsForRemoval(Releases.start(client));
  }

  @Test
  void keptKeyThatAnotherThreadIsClosingIsRemoved() {
    confirmCreation.complete(null);
    Background.start(client.leases().keepKey(KEY, KEY, TTL)::close);
    removed.join();

    assertWaitsForRemoval(Releases.start(client));
  }

  @Test
  void claimWithoutAResponseIsRemoved() {
    var lease = client.leases().keep(TTL);
    Background.start(
        new FutureTask<>(() -> client.coordination().claim(lease, KEY, KEY, Deadline.in(TTL))));
    created.join();

    var releases = Releases.start(client);
    confirmCreation.complete(null);

    assertWaitsForRemoval(releases);
  }

  @Test
  void closingClientCreatesNoKeptKey() {
    confirmCreation.complete(null);
    confirmRemoval.complete(null);
    Releases.start(client).join();

    assertThatThrownBy(() -> client.leases().keepKey(KEY, KEY, TTL))
        .isInstanceOf(ClientClosedException.class);
    assertThat(created).isNotDone();
  }

  private void assertWaitsForRemoval(CompletableFuture<Void> releases) {
    assertThat(releases).isNotDone();
    await().atMost(Duration.ofMinutes(1)).until(removed::isDone);
    assertThat(releases).isNotDone();
    confirmRemoval.complete(null);
    releases.join();
  }

  private static <R> void respond(CompletableFuture<Void> after, StreamObserver<R> to, R response) {
    var unused =
        after.thenRun(
            () -> {
              to.onNext(response);
              to.onCompleted();
            });
  }

  private final class Keys extends KVGrpc.KVImplBase {
    @Override
    public void txn(TxnRequest request, StreamObserver<TxnResponse> observer) {
      var response =
          TxnResponse.newBuilder()
              .setHeader(ResponseHeader.newBuilder().setRevision(7))
              .setSucceeded(true);
      if (request.getSuccess(0).hasRequestPut()) {
        response.addResponsesBuilder().setResponsePut(PutResponse.getDefaultInstance());
        created.complete(null);
        respond(confirmCreation, observer, response.build());
      } else {
        response
            .addResponsesBuilder()
            .setResponseDeleteRange(DeleteRangeResponse.getDefaultInstance());
        removed.complete(null);
        respond(confirmRemoval, observer, response.build());
      }
    }
  }

  private final class Grants extends LeaseGrpc.LeaseImplBase {
    @Override
    public void leaseGrant(LeaseGrantRequest request, StreamObserver<LeaseGrantResponse> observer) {
      observer.onNext(
          LeaseGrantResponse.newBuilder().setID(request.getID()).setTTL(request.getTTL()).build());
      observer.onCompleted();
    }

    @Override
    public void leaseRevoke(
        LeaseRevokeRequest request, StreamObserver<LeaseRevokeResponse> observer) {
      removed.complete(null);
      respond(confirmRemoval, observer, LeaseRevokeResponse.getDefaultInstance());
    }
  }
}
