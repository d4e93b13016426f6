package dev.keelson.cli.ctl.print;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.DeleteRangeResponse;
import dev.keelson.api.etcdserverpb.LeaseGrantResponse;
import dev.keelson.api.etcdserverpb.LeaseKeepAliveResponse;
import dev.keelson.api.etcdserverpb.LeaseLeasesResponse;
import dev.keelson.api.etcdserverpb.LeaseRevokeResponse;
import dev.keelson.api.etcdserverpb.LeaseTimeToLiveResponse;
import dev.keelson.api.etcdserverpb.Member;
import dev.keelson.api.etcdserverpb.MemberListResponse;
import dev.keelson.api.etcdserverpb.PutResponse;
import dev.keelson.api.etcdserverpb.RangeResponse;
import dev.keelson.api.etcdserverpb.ResponseHeader;
import dev.keelson.api.etcdserverpb.StatusResponse;
import dev.keelson.api.etcdserverpb.TxnResponse;
import dev.keelson.api.etcdserverpb.WatchResponse;
import dev.keelson.api.mvccpb.Event;
import dev.keelson.api.mvccpb.KeyValue;
import java.util.List;

/** Prints all fields of an answer, one a line: {@code "Name" : value}. */
final class FieldsPrinter extends LimitedPrinter {
  private final Fields out;

  FieldsPrinter(Output out, boolean hex) {
    this.out = new Fields(out, hex);
  }

  @Override
  public void answer(Answer answer) {
    answer.fields(out);
  }

  @Override
  public void put(PutResponse put) {
    out.header(put.getHeader());
    if (put.hasPrevKv()) {
      keyValue("Prev", put.getPrevKv());
    }
  }

  @Override
  public void range(Listing<RangeResponse, KeyValue> range, boolean valuesOnly) {
    out.header(range.fields().getHeader());
    range.forEachRemaining(kv -> keyValue("", kv));
    out.flag("More", range.fields().getMore());
    out.number("Count", range.fields().getCount());
  }

  @Override
  public void delete(Listing<DeleteRangeResponse, KeyValue> delete) {
    out.header(delete.fields().getHeader());
    out.number("Deleted", delete.fields().getDeleted());
    delete.forEachRemaining(kv -> keyValue("Prev", kv));
  }

  @Override
  public void txn(Listing<TxnResponse, Operation> txn) {
    out.header(txn.fields().getHeader());
    out.flag("Succeeded", txn.fields().getSucceeded());
    txn.forEachRemaining(operation -> operation.print(this));
  }

  @Override
  public void watch(Listing<WatchResponse, Event> watch) {
    out.header(watch.fields().getHeader());
    watch.forEachRemaining(this::event);
  }

  @Override
  public void leaseGrant(LeaseGrantResponse lease) {
    lease(lease.getHeader(), lease.getID(), lease.getTTL());
  }

  @Override
  public void leaseRevoke(long id, LeaseRevokeResponse revoked) {
    out.header(revoked.getHeader());
  }

  @Override
  public void leaseTimeToLive(Listing<LeaseTimeToLiveResponse, ByteString> keys, boolean withKeys) {
    LeaseTimeToLiveResponse lease = keys.fields();
    lease(lease.getHeader(), lease.getID(), lease.getTTL());
    out.number("GrantedTTL", lease.getGrantedTTL());
    keys.forEachRemaining(key -> out.add("Key", GoText.quote(key)));
  }

  @Override
  public void leases(LeaseLeasesResponse leases) {
    out.header(leases.getHeader());
    leases.getLeasesList().forEach(lease -> out.lease("ID", lease.getID()));
  }

  @Override
  public void leaseKeepAlive(LeaseKeepAliveResponse lease) {
    lease(lease.getHeader(), lease.getID(), lease.getTTL());
  }

  @Override
  public void members(MemberListResponse members) {
    out.header(members.getHeader());
    for (Member member : members.getMembersList()) {
      out.id("ID", member.getID());
      out.text("Name", member.getName());
      member.getPeerURLsList().forEach(url -> out.text("PeerURL", url));
      member.getClientURLsList().forEach(url -> out.text("ClientURL", url));
      out.flag("IsLearner", member.getIsLearner());
      out.end();
    }
  }

  @Override
  public void statuses(List<EndpointStatus> all) {
    all.forEach(this::status);
  }

  private void keyValue(String prefix, KeyValue kv) {
    out.add(prefix + "Key", GoText.quote(kv.getKey()));
    out.number(prefix + "CreateRevision", kv.getCreateRevision());
    out.number(prefix + "ModRevision", kv.getModRevision());
    out.number(prefix + "Version", kv.getVersion());
    out.add(prefix + "Value", GoText.quote(kv.getValue()));
    out.lease(prefix + "Lease", kv.getLease());
  }

  private void event(Event event) {
    out.add("Type", event.getType().name());
    if (event.hasPrevKv()) {
      keyValue("Prev", event.getPrevKv());
    }
    keyValue("", event.getKv());
  }

  private void lease(ResponseHeader header, long id, long ttl) {
    out.header(header);
    out.lease("ID", id);
    out.number("TTL", ttl);
  }

  private void status(EndpointStatus asked) {
    StatusResponse status = asked.response();
    out.header(status.getHeader());
    out.text("Version", status.getVersion());
    out.text("StorageVersion", status.getStorageVersion());
    out.number("DBSize", status.getDbSize());
    out.number("DBSizeInUse", status.getDbSizeInUse());
    out.number("DBSizeQuota", status.getDbSizeQuota());
    out.unsigned("Leader", status.getLeader());
    out.flag("IsLearner", status.getIsLearner());
    out.unsigned("RaftIndex", status.getRaftIndex());
    out.unsigned("RaftTerm", status.getRaftTerm());
    out.unsigned("RaftAppliedIndex", status.getRaftAppliedIndex());
    out.add("Errors", "[" + String.join(" ", status.getErrorsList()) + "]");
    out.text("Endpoint", asked.endpoint());
    out.text("DowngradeTargetVersion", status.getDowngradeInfo().getTargetVersion());
    out.flag("DowngradeEnabled", status.getDowngradeInfo().getEnabled());
    out.end();
  }
}
