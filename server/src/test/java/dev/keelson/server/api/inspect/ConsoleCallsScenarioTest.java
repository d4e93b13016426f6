package dev.keelson.server.api.inspect;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.keelson.api.authpb.Permission;
import dev.keelson.api.console.ClusterRequest;
import dev.keelson.api.console.ClusterResponse;
import dev.keelson.api.console.Event;
import dev.keelson.api.console.Finding;
import dev.keelson.api.console.Grant;
import dev.keelson.api.console.LeaseState;
import dev.keelson.api.console.LeasesRequest;
import dev.keelson.api.console.MemberState;
import dev.keelson.api.console.MemberState.Contact;
import dev.keelson.api.console.QueueEntry;
import dev.keelson.api.console.RightsRequest;
import dev.keelson.api.console.UserState;
import dev.keelson.api.console.Verdict.State;
import dev.keelson.api.console.WatcherState;
import dev.keelson.api.console.WatchersRequest;
import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.LeaseGrantRequest;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.etcdserverpb.WatchGrpc;
import dev.keelson.api.etcdserverpb.WatchRequest;
import dev.keelson.api.inspect.InspectGrpc;
import dev.keelson.server.SignedIn;
import dev.keelson.server.StartException;
import dev.keelson.server.TestCluster;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.stub.ClientCalls;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** The console's calls on three members with authentication. The last test stops two of them. */
@Tag("full")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ConsoleCallsScenarioTest {
  private static final long TTL = 3_600;
  private static final LeasesRequest ALL_LEASES = LeasesRequest.getDefaultInstance();

  @TempDir private static Path directory;
  private static TestCluster cluster;
  private static Channel anonymous;
  private static Channel root;
  private static Channel alice;

  @BeforeAll
  static void start() throws StartException {
    cluster =
        new TestCluster(
                directory,
                3,
                "--bcrypt-cost=4",
                "--auth-token-ttl=3600",
                "--ui-mask=hidden/",
                "--backup-dir=" + directory.resolve("backups"))
            .startAll();
    soon(
        () ->
            assertThat(cluster.server(0).stand() || cluster.server(0).status().hasLeader())
                .isTrue());
    var client = cluster.client(0);
    client.put("ready", "");
    for (long id : List.of(0x1aL, 0x1bL, 3L, 4L, -5L)) {
      var _ =
          client.leases().leaseGrant(LeaseGrantRequest.newBuilder().setID(id).setTTL(TTL).build());
    }
    put("lock/1b", "", 0x1b);
    put("lock/1a", "", 0x1a);
    put("mine", "", 0x1a);
    put("leader/-5", "web-1", -5);
    put("hidden/vote/-5", "secret", -5);
    put("public", "", 3);
    anonymous = client.channel();
    var admin = SignedIn.switchOn(anonymous);
    admin.addUserWithRole("alice");
    admin.grant("alice", Permission.Type.READ, "public");
    admin.grant("alice", Permission.Type.READ, "lock/1b");
    admin.grant("alice", Permission.Type.READWRITE, "mine");
    root = admin.channel();
    alice = SignedIn.as(anonymous, "alice").channel();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static void put(String key, String value, long lease) {
    var put = PutRequest.newBuilder().setKey(copyFromUtf8(key)).setValue(copyFromUtf8(value));
    var _ = cluster.client(0).kv().put(put.setLease(lease).build());
  }

  private static InspectGrpc.InspectBlockingStub as(Channel channel) {
    return InspectGrpc.newBlockingStub(channel).withDeadlineAfter(60, TimeUnit.SECONDS);
  }

  private static void soon(ThrowingRunnable assertion) {
    await().atMost(Duration.ofSeconds(90)).ignoreExceptions().untilAsserted(assertion);
  }

  private static ClusterResponse overview() {
    return as(root)
        .cluster(ClusterRequest.newBuilder().setSeriesSeconds(900).setBackupSpans(true).build());
  }

  @Test
  @Order(1)
  void clusterHasMembersFindingsLoadAndBackups() {
    soon(
        () -> {
          var _ =
              KVGrpc.newBlockingStub(root)
                  .range(RangeRequest.newBuilder().setKey(copyFromUtf8("a")).build());
          var seen = overview();
          assertThat(seen.getVerdict().getSummary()).isEqualTo("Serving, and can lose one member");
          assertThat(seen.getChecksPending()).isFalse();
          assertThat(seen.getFindingsList())
              .anyMatch(one -> one.getProblem().endsWith("(CORS) on m0, m1, m2"));
          assertThat(seen.getSeries().getReadsPerSecondList()).anyMatch(rate -> rate > 0);
          assertThat(seen.getSeries().getWriteP99MillisList()).anyMatch(millis -> millis > 0);
          assertThat(seen.getMembersList())
              .hasSize(3)
              .allMatch(one -> one.getContact() == Contact.RESPONDED && one.getConnected())
              .allMatch(one -> one.getDiskFreeBytes() > 0 && !one.getVersion().isEmpty())
              .allMatch(one -> one.getBackups().hasListing())
              .filteredOn(one -> one.getRole() == MemberState.Role.LEADER)
              .singleElement()
              .matches(one -> one.getEventsList().toString().contains("Elected leader"));
        });
  }

  @Test
  @Order(1)
  void figuresOfTheClusterNeedRoot() {
    assertThatThrownBy(() -> as(alice).cluster(ClusterRequest.getDefaultInstance()))
        .hasMessageContaining("permission denied");
    assertThatThrownBy(() -> as(alice).watchers(WatchersRequest.getDefaultInstance()))
        .hasMessageContaining("permission denied");
    assertThatThrownBy(() -> as(anonymous).leases(ALL_LEASES))
        .hasMessageContaining("user name is empty");
    assertThatThrownBy(
            () -> as(root).cluster(ClusterRequest.newBuilder().setSeriesSeconds(-1).build()))
        .hasMessageContaining("at most 86400");
  }

  @Test
  @Order(1)
  void watchersOfOtherMembersAreListedWithTheirClients() throws Exception {
    var elsewhere = SignedIn.as(cluster.client(1).channel(), "alice").channel();
    var watch =
        ClientCalls.blockingBidiStreamingCall(
            elsewhere, WatchGrpc.getWatchMethod(), CallOptions.DEFAULT);
    for (String key : List.of("public", "mine")) {
      var create = WatchRequest.newBuilder();
      create.getCreateRequestBuilder().setKey(copyFromUtf8(key));
      assertThat(watch.write(create.build())).isTrue();
      assertThat(watch.read(60, TimeUnit.SECONDS).getCreated()).isTrue();
    }

    var byKey = WatchersRequest.newBuilder().setKey(copyFromUtf8("mine")).build();
    soon(
        () ->
            assertThat(as(root).watchers(byKey).getWatchersList())
                .extracting(
                    WatcherState::getMember, WatcherState::getClient, WatcherState::getAddress)
                .containsExactly(tuple("m1", "alice", "127.0.0.1")));
    assertThat(as(root).watchers(WatchersRequest.newBuilder().setClient("bob").build()).getTotal())
        .isZero();
    watch.cancel("done", null);
  }

  @Test
  @Order(1)
  void leasesShowTimesAndQueuesInOrder() {
    // On a busy machine, a page may end early at its time limit.
    var page =
        await()
            .until(
                () -> as(root).leases(ALL_LEASES),
                all ->
                    all.getLeasesCount() == 5
                        && all.getLeasesList().stream()
                            .allMatch(one -> one.getRemainingSeconds() > 0));

    assertThat(page.getLeasesList()).allMatch(one -> one.getGrantedSeconds() == TTL);
    assertThat(page.getQueuesList())
        .extracting(
            queue -> queue.getName().toStringUtf8(),
            queue -> queue.getElection(),
            queue -> queue.getEntriesList().stream().map(QueueEntry::getLease).toList(),
            queue -> queue.getEntries(0).getValue().toStringUtf8())
        .containsExactlyInAnyOrder(
            tuple("lock", false, List.of(0x1bL, 0x1aL), ""),
            tuple("leader", true, List.of(-5L), "web-1"),
            tuple("hidden/vote", true, List.of(-5L), ""));
  }

  @Test
  @Order(1)
  void pagesOfLeasesContinueEachOther() {
    var ids = new ArrayList<Long>();
    var cursor = ByteString.EMPTY;
    for (int pages = 0; pages < 5 && (pages == 0 || !cursor.isEmpty()); pages++) {
      var page = as(root).leases(LeasesRequest.newBuilder().setLimit(2).setCursor(cursor).build());
      assertThat(page.getLeasesCount()).isBetween(1, 2);
      page.getLeasesList().forEach(lease -> ids.add(lease.getId()));
      cursor = page.getNextCursor();
    }

    assertThat(ids).containsExactly(3L, 4L, 0x1aL, 0x1bL, -5L);
    assertThatThrownBy(
            () -> as(root).leases(LeasesRequest.newBuilder().setCursor(copyFromUtf8("x")).build()))
        .hasMessageContaining("cursor");
  }

  @Test
  @Order(1)
  void userSeesOnlyLeasesAndQueuesWhoseKeysAreAllReadable() {
    soon(
        () -> {
          var page = as(alice).leases(ALL_LEASES);
          assertThat(page.getLeasesList()).extracting(LeaseState::getId).containsExactly(3L, 0x1bL);
          assertThat(page.getQueuesList()).isEmpty();
          assertThat(page.getTotal()).isZero();
        });
    assertThatThrownBy(() -> as(alice).leases(LeasesRequest.newBuilder().setId(0x1a).build()))
        .hasMessageContaining("lease not found");
  }

  @Test
  @Order(1)
  void rightsNameTheCallerAndTheGrant() {
    var stranger = as(anonymous).rights(RightsRequest.getDefaultInstance());
    assertThat(stranger.getAuthEnabled()).isTrue();
    assertThat(stranger.getRoot() || stranger.getMembersCount() > 0).isFalse();
    assertThat(stranger.getHeader().getAllFields().keySet())
        .extracting(field -> field.getName())
        .containsExactly("cluster_id");

    var own = as(alice).rights(RightsRequest.newBuilder().setKey(copyFromUtf8("public")).build());
    assertThat(List.of(own.getUser(), own.getMemberName())).containsExactly("alice", "m0");
    assertThat(own.getOwnRoles(0).getPermissionsCount()).isEqualTo(3);
    assertThat(List.of(own.getAccess().getMayRead(), own.getAccess().getMayWrite()))
        .containsExactly(true, false);
    assertThat(own.getAccess().getGrantsList()).extracting(Grant::getRole).containsExactly("alice");

    var question = RightsRequest.newBuilder().setUser("alice").setKey(copyFromUtf8("lock/1a"));
    var all = as(root).rights(question.setList(true).build());
    assertThat(all.getUsersList()).extracting(UserState::getName).containsExactly("alice", "root");
    assertThat(all.getAccess().getMayRead()).isFalse();
  }

  @Test
  @Order(1)
  void otherUsersRightsNeedRoot() {
    for (var request :
        List.of(
            RightsRequest.newBuilder().setList(true), RightsRequest.newBuilder().setUser("root"))) {
      assertThatThrownBy(() -> as(alice).rights(request.build()))
          .hasMessageContaining("permission denied");
      assertThatThrownBy(() -> as(anonymous).rights(request.build()))
          .hasMessageContaining("user name is empty");
    }
  }

  @Test
  @Order(2)
  void withoutAMajorityTheMemberRespondsFromItsOwnDataAndSaysSo() {
    cluster.server(1).kill();
    cluster.server(2).kill();

    soon(
        () -> {
          var seen = overview();
          assertThat(seen.getLeaderId()).isZero();
          assertThat(seen.getVerdict().getState()).isEqualTo(State.NO_QUORUM);
          assertThat(seen.getFindingsList())
              .extracting(Finding::getProblem)
              .anyMatch(text -> text.startsWith("has no quorum"));
          assertThat(seen.getMembersList())
              .extracting(MemberState::getContact)
              .containsExactly(Contact.RESPONDED, Contact.NO_RESPONSE, Contact.NO_RESPONSE);
          assertThat(seen.getMembers(0).getEventsList())
              .extracting(Event::getText)
              .contains("Lost the leader", "Lost the connection to m2");
        });
    var leases = as(root).leases(ALL_LEASES);
    assertThat(leases.getNoLeader()).isTrue();
    assertThat(leases.getLeasesList())
        .isNotEmpty()
        .allMatch(one -> one.getRemainingSeconds() == -1);
    assertThat(as(alice).rights(RightsRequest.getDefaultInstance()).getNoLeader()).isTrue();
    assertThat(as(root).watchers(WatchersRequest.getDefaultInstance()).getMissingMembersList())
        .contains("m1", "m2");
  }
}
