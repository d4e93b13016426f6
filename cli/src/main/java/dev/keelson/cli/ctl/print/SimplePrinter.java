package dev.keelson.cli.ctl.print;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.DeleteRangeResponse;
import dev.keelson.api.etcdserverpb.LeaseGrantResponse;
import dev.keelson.api.etcdserverpb.LeaseKeepAliveResponse;
import dev.keelson.api.etcdserverpb.LeaseLeasesResponse;
import dev.keelson.api.etcdserverpb.LeaseRevokeResponse;
import dev.keelson.api.etcdserverpb.LeaseTimeToLiveResponse;
import dev.keelson.api.etcdserverpb.Member;
import dev.keelson.api.etcdserverpb.MemberAddResponse;
import dev.keelson.api.etcdserverpb.MemberListResponse;
import dev.keelson.api.etcdserverpb.PutResponse;
import dev.keelson.api.etcdserverpb.RangeResponse;
import dev.keelson.api.etcdserverpb.TxnResponse;
import dev.keelson.api.etcdserverpb.WatchResponse;
import dev.keelson.api.mvccpb.Event;
import dev.keelson.api.mvccpb.KeyValue;
import java.util.ArrayList;
import java.util.List;

/** Prints keys and values on lines of their own, and little else. */
final class SimplePrinter implements Printer {
  private final Output out;
  private final boolean hex;

  SimplePrinter(Output out, boolean hex) {
    this.out = out;
    this.hex = hex;
  }

  @Override
  public void answer(Answer answer) {
    answer.simple(out);
  }

  @Override
  public void put(PutResponse put) {
    out.line("OK");
    if (put.hasPrevKv()) {
      pair(put.getPrevKv());
    }
  }

  @Override
  public void range(Listing<RangeResponse, KeyValue> range, boolean valuesOnly) {
    while (range.hasNext()) {
      KeyValue kv = range.next();
      if (valuesOnly) {
        bytes(kv.getValue());
      } else {
        pair(kv);
      }
    }
  }

  @Override
  public void delete(Listing<DeleteRangeResponse, KeyValue> delete) {
    out.line(Long.toString(delete.fields().getDeleted()));
    delete.forEachRemaining(this::pair);
  }

  @Override
  public void txn(Listing<TxnResponse, Operation> txn) {
    out.line(txn.fields().getSucceeded() ? "SUCCESS" : "FAILURE");
    while (txn.hasNext()) {
      out.text("\n");
      txn.next().print(this);
    }
  }

  @Override
  public void watch(Listing<WatchResponse, Event> watch) {
    while (watch.hasNext()) {
      Event event = watch.next();
      out.line(event.getType().name());
      if (event.hasPrevKv()) {
        pair(event.getPrevKv());
      }
      pair(event.getKv());
    }
  }

  @Override
  public void leaseGrant(LeaseGrantResponse lease) {
    out.line("lease " + Hex.padded(lease.getID()) + " granted with TTL(" + lease.getTTL() + "s)");
  }

  @Override
  public void leaseRevoke(long id, LeaseRevokeResponse revoked) {
    out.line("lease " + Hex.padded(id) + " revoked");
  }

  @Override
  public void leaseTimeToLive(Listing<LeaseTimeToLiveResponse, ByteString> keys, boolean withKeys) {
    LeaseTimeToLiveResponse lease = keys.fields();
    String name = "lease " + Hex.padded(lease.getID());
    if (lease.getGrantedTTL() == 0 && lease.getTTL() < 0) {
      out.line(name + " already expired");
      return;
    }
    out.text(name + " granted with TTL(" + lease.getGrantedTTL() + "s), remaining(");
    out.text(lease.getTTL() + "s)");
    if (withKeys) {
      out.text(", attached keys([");
      while (keys.hasNext()) {
        out.bytes(keys.next());
        out.text(keys.hasNext() ? " " : "");
      }
      out.text("])");
    }
    out.text("\n");
  }

  @Override
  public void leases(LeaseLeasesResponse leases) {
    out.line("found " + leases.getLeasesCount() + " leases");
    leases.getLeasesList().forEach(lease -> out.line(Hex.padded(lease.getID())));
  }

  @Override
  public void leaseKeepAlive(LeaseKeepAliveResponse lease) {
    out.line("lease " + Hex.padded(lease.getID()) + " keepalived with TTL(" + lease.getTTL() + ")");
  }

  @Override
  public void members(MemberListResponse members) {
    members.getMembersList().forEach(one -> out.line(String.join(", ", Rows.member(one))));
  }

  /** Prints the settings for starting the new member, as shell variables. */
  @Override
  public void memberAdd(String name, MemberAddResponse added) {
    Member member = added.getMember();
    String as = member.getIsLearner() ? " added as learner to cluster " : " added to cluster ";
    long cluster = added.getHeader().getClusterId();
    out.line("Member " + Hex.spaced(member.getID()) + as + Hex.spaced(cluster));
    List<String> initial = new ArrayList<>();
    for (Member each : added.getMembersList()) {
      String called = each.getID() == member.getID() ? name : each.getName();
      each.getPeerURLsList().forEach(url -> initial.add(called + "=" + url));
    }
    out.text("\n");
    out.line("ETCD_NAME=\"" + name + "\"");
    out.line("ETCD_INITIAL_CLUSTER=\"" + String.join(",", initial) + "\"");
    String own = String.join(",", member.getPeerURLsList());
    out.line("ETCD_INITIAL_ADVERTISE_PEER_URLS=\"" + own + "\"");
    out.line("ETCD_INITIAL_CLUSTER_STATE=\"existing\"");
  }

  @Override
  public void memberChange(MemberChange change) {
    String cluster = Hex.spaced(change.header().getClusterId());
    out.line("Member " + Hex.spaced(change.id()) + " " + change.how() + " cluster " + cluster);
  }

  @Override
  public void statuses(List<EndpointStatus> all) {
    all.forEach(status -> out.line(String.join(", ", Rows.status(status))));
  }

  private void pair(KeyValue kv) {
    bytes(kv.getKey());
    bytes(kv.getValue());
  }

  private void bytes(ByteString bytes) {
    if (hex) {
      out.text(Hex.bytes(bytes));
    } else {
      out.bytes(bytes);
    }
    out.text("\n");
  }
}
