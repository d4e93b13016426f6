package dev.keelson.server.state.apply;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.api.command.Command;
import dev.keelson.api.command.LeaseCheckpoints;
import dev.keelson.api.command.LeaseCheckpoints.Checkpoint;
import dev.keelson.api.command.LeaseGrant;
import dev.keelson.api.command.LeaseRevocation;
import dev.keelson.api.etcdserverpb.DeleteRangeRequest;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.RequestOp;
import dev.keelson.api.status.EtcdError;
import dev.keelson.raft.Bytes;
import dev.keelson.raft.LogPosition;
import dev.keelson.server.cluster.MemberTable;
import dev.keelson.server.cluster.version.FeatureLevel;
import dev.keelson.server.state.quota.QuotaRegister;
import dev.keelson.storage.mvcc.StoredLease;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The effect of log entries on leases: outdated decisions have none. */
@Tag("full")
class LeaseCommandsTest {
  private static final long TERM = 3;
  private static final long LEASE = -7;

  private final TestStore test = new TestStore();
  private final Applier applier =
      new Applier(
          test.store,
          MemberRegister.create(test.store, new MemberTable(1, List.of())),
          AlarmRegister.load(test.store),
          StandbyRegister.load(test.store),
          AuthRegister.load(test.store),
          VersionRegister.load(test.store),
          QuotaRegister.load(test.store),
          test.answers);
  private long index = 10;

  private ApplyResult apply(long term, Command.Builder command) {
    var entry = new LogPosition(term, ++index);
    var result = applier.apply(command.build(), entry, true);
    test.store.commitBatch(entry);
    return result;
  }

  private ApplyResult grant(long id, long ttl) {
    var grant = LeaseGrant.newBuilder().setLeaseId(id).setTtlSeconds(ttl);
    return apply(TERM, Command.newBuilder().setLeaseGrant(grant));
  }

  private ApplyResult put(String key, long lease) {
    var put = PutRequest.newBuilder().setKey(TestStore.bytes(key)).setLease(lease);
    return apply(TERM, Command.newBuilder().setPut(put));
  }

  private ApplyResult txn(RequestOp... operations) {
    return apply(TERM, Command.newBuilder().setTxn(TestStore.txnOf(operations)));
  }

  private static RequestOp putOp(String key, long lease) {
    return TestStore.op(PutRequest.newBuilder().setKey(TestStore.bytes(key)).setLease(lease));
  }

  private ApplyResult revoke() {
    var revocation = LeaseRevocation.newBuilder().setLeaseId(LEASE);
    return apply(TERM, Command.newBuilder().setLeaseRevocation(revocation));
  }

  private ApplyResult expire(long decidedIn, long epoch, long appliedIn) {
    var expiry = LeaseRevocation.Expiry.newBuilder().setTerm(decidedIn).setEpoch(epoch);
    var revocation = LeaseRevocation.newBuilder().setLeaseId(LEASE).setExpiry(expiry);
    return apply(appliedIn, Command.newBuilder().setLeaseRevocation(revocation));
  }

  private void checkpoint(long term, long epoch, long remaining) {
    var checkpoint =
        Checkpoint.newBuilder().setLeaseId(LEASE).setEpoch(epoch).setRemainingSeconds(remaining);
    var checkpoints = LeaseCheckpoints.newBuilder().setTerm(term).addCheckpoints(checkpoint);
    apply(TERM, Command.newBuilder().setLeaseCheckpoints(checkpoints));
  }

  private StoredLease stored() {
    return test.store.lease(LEASE).orElseThrow();
  }

  @Test
  @Tag("L3")
  void anIdIsGrantedOnceUntilItIsRevoked() {
    assertThat(grant(LEASE, 60)).isEqualTo(new ApplyResult.LeaseDone(1));
    assertThat(grant(LEASE, 60)).isEqualTo(new ApplyResult.Refused(EtcdError.LEASE_EXIST));
    put("a", LEASE);
    revoke();

    assertThat(grant(LEASE, 30)).isEqualTo(new ApplyResult.LeaseDone(3));
    try (var view = test.store.openView()) {
      assertThat(view.attachedKeys(LEASE)).isEmpty();
    }
  }

  @Test
  @Tag("L4")
  @Tag("LE-keys")
  void aRevocationDeletesTheAttachedKeysInOneRevision() {
    grant(LEASE, 60);
    put("z", LEASE);
    put("a", LEASE);
    put("moved", LEASE);
    put("moved", 0);

    assertThat(revoke()).isEqualTo(new ApplyResult.LeaseDone(6));

    assertThat(test.get("a")).isEmpty();
    assertThat(test.get("z")).isEmpty();
    assertThat(test.get("moved")).isPresent();
    assertThat(revoke()).isEqualTo(new ApplyResult.Refused(EtcdError.LEASE_NOT_FOUND));
  }

  /** The limit of earlier releases applies to commands that do not name a feature level. */
  @Test
  @Tag("MEM-bound")
  @Tag("LE-keys")
  void aLeaseTakesNoMoreKeysThanItsEndMayDelete() {
    var refused = new ApplyResult.Refused(EtcdError.TOO_MANY_CHANGES);
    grant(LEASE, 60);
    attach(TxnPathChecks.MAX_DELETED_KEYS - 1);

    assertThat(txn(putOp("1", LEASE), putOp("new", LEASE), putOp("2", LEASE)))
        .as("what is there already is not counted again")
        .isInstanceOf(ApplyResult.TxnDone.class);
    assertThat(put("one more", LEASE)).isEqualTo(refused);
    assertThat(txn(putOp("unleased", 0), putOp("one more", LEASE))).isEqualTo(refused);
    assertThat(test.get("unleased")).as("nothing of a refused command").isEmpty();
    put("new", 0);
    assertThat(put("one more", LEASE)).isInstanceOf(ApplyResult.PutDone.class);

    revoke();
    assertThat(test.get("one more")).isEmpty();
    grant(LEASE, 60);
    assertThat(put("new", LEASE)).isInstanceOf(ApplyResult.PutDone.class);
  }

  @Test
  @Tag("MEM-bound")
  void aLeaseAboveTheOldLimitTakesNewKeysOnlyFromMarkedCommands() {
    grant(LEASE, 60);
    attach(TxnPathChecks.MAX_DELETED_KEYS + 1);

    assertThat(put("1", LEASE)).isInstanceOf(ApplyResult.PutDone.class);
    assertThat(put("new", LEASE)).isEqualTo(new ApplyResult.Refused(EtcdError.TOO_MANY_CHANGES));
    var put = PutRequest.newBuilder().setKey(TestStore.bytes("new")).setLease(LEASE);
    assertThat(applyMarked(Command.newBuilder().setPut(put)))
        .isInstanceOf(ApplyResult.PutDone.class);
    revoke();
    assertThat(test.get("1")).isEmpty();
    assertThat(test.get("new")).isEmpty();
  }

  @Test
  @Tag("UP-level")
  void onlyAMarkedCommandDeletesMoreThanEarlierReleases() {
    var longKeys = test.store.begin();
    for (int i = 0; i < 9; i++) {
      longKeys.put(
          WireBytes.of(TestStore.bytes(Integer.toString(i).repeat(1 << 20))), Bytes.EMPTY, 0);
    }
    longKeys.commit();
    var all =
        DeleteRangeRequest.newBuilder()
            .setKey(TestStore.bytes("0"))
            .setRangeEnd(TestStore.bytes("a"));
    var delete = Command.newBuilder().setDeleteRange(all);

    assertThat(apply(TERM, delete)).isEqualTo(new ApplyResult.Refused(EtcdError.TOO_MANY_CHANGES));
    assertThat(applyMarked(delete)).isEqualTo(new ApplyResult.DeleteDone(3, 9, List.of()));
  }

  private ApplyResult applyMarked(Command.Builder command) {
    return apply(TERM, FeatureLevel.LARGE_REQUESTS.mark(command.build()).toBuilder());
  }

  private void attach(int keys) {
    var many = test.store.begin();
    for (int i = 0; i < keys; i++) {
      many.put(WireBytes.of(TestStore.bytes(Integer.toString(i))), Bytes.EMPTY, LEASE);
    }
    many.commit();
  }

  @Test
  @Tag("U5")
  void aPutNeedsALeaseThatExists() {
    assertThat(put("k", LEASE)).isEqualTo(new ApplyResult.Refused(EtcdError.LEASE_NOT_FOUND));
    grant(LEASE, 60);
    assertThat(put("k", LEASE)).isInstanceOf(ApplyResult.PutDone.class);
    revoke();
    assertThat(put("k", LEASE)).isEqualTo(new ApplyResult.Refused(EtcdError.LEASE_NOT_FOUND));
  }

  @Test
  @Tag("LE-epoch")
  void anExpiryOfAnotherTermDoesNothing() {
    grant(LEASE, 60);
    put("k", LEASE);
    long epoch = stored().epoch();

    expire(TERM, epoch, TERM + 1);
    assertThat(test.store.lease(LEASE)).isPresent();
    assertThat(test.get("k")).isPresent();

    expire(TERM + 1, epoch, TERM + 1);
    assertThat(test.store.lease(LEASE)).isEmpty();
    assertThat(test.get("k")).isEmpty();
  }

  @Test
  @Tag("LE-epoch")
  void anExpiryDoesNothingToALeaseThatTookTheIdAgain() {
    grant(LEASE, 60);
    long epoch = stored().epoch();
    revoke();
    grant(LEASE, 60);

    expire(TERM, epoch, TERM);

    assertThat(test.store.lease(LEASE)).isPresent();
  }

  @Test
  @Tag("LE-epoch")
  void anExpiryDoesNothingAfterARenewalHasTakenACheckpointBack() {
    grant(LEASE, 600);
    checkpoint(TERM, stored().epoch(), 200);
    long epoch = stored().epoch();
    checkpoint(TERM, 0, 0);

    expire(TERM, epoch, TERM);

    assertThat(stored().remainingSeconds()).isZero();
  }

  @Test
  @Tag("L14")
  void aCheckpointIsRecordedOnlyOnTheLeaseAsItsLeaderKnewIt() {
    grant(LEASE, 600);
    long epoch = stored().epoch();

    checkpoint(TERM - 1, epoch, 250);
    assertThat(stored().remainingSeconds()).isZero();
    checkpoint(TERM, epoch, 300);
    assertThat(stored().remainingSeconds()).isEqualTo(300);
    checkpoint(TERM, 0, 0);
    checkpoint(TERM, epoch, 200);
    assertThat(stored().remainingSeconds()).as("a late checkpoint").isZero();
    assertThat(test.store.revision()).as("no revision is used").isEqualTo(1);
  }

  @Test
  @Tag("DV-hash")
  void theContentHashFollowsLeases() {
    long empty = test.store.contentHash();
    grant(LEASE, 60);
    long granted = test.store.contentHash();
    revoke();

    assertThat(granted).isNotEqualTo(empty);
    assertThat(test.store.contentHash()).isEqualTo(empty);
  }

  @Test
  void whatHappenedIsToldInOrderAndOnce() {
    grant(LEASE, 60);
    var first = stored();
    revoke();
    grant(LEASE, 90);

    assertThat(applier.takeLeaseChanges())
        .containsExactly(
            new LeaseChange.Put(first),
            new LeaseChange.Removed(LEASE),
            new LeaseChange.Put(stored()));
    assertThat(applier.takeLeaseChanges()).isEmpty();
  }
}
