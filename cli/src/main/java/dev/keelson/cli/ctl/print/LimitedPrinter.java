package dev.keelson.cli.ctl.print;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.DeleteRangeResponse;
import dev.keelson.api.etcdserverpb.LeaseGrantResponse;
import dev.keelson.api.etcdserverpb.LeaseKeepAliveResponse;
import dev.keelson.api.etcdserverpb.LeaseLeasesResponse;
import dev.keelson.api.etcdserverpb.LeaseRevokeResponse;
import dev.keelson.api.etcdserverpb.LeaseTimeToLiveResponse;
import dev.keelson.api.etcdserverpb.MemberAddResponse;
import dev.keelson.api.etcdserverpb.MemberListResponse;
import dev.keelson.api.etcdserverpb.PutResponse;
import dev.keelson.api.etcdserverpb.RangeResponse;
import dev.keelson.api.etcdserverpb.TxnResponse;
import dev.keelson.api.etcdserverpb.WatchResponse;
import dev.keelson.api.mvccpb.Event;
import dev.keelson.api.mvccpb.KeyValue;
import java.util.List;

/**
 * A format that does not support every answer. The unsupported methods are never called: a command
 * rejects a format that it lacks before it does anything.
 */
abstract class LimitedPrinter implements Printer {
  private static IllegalStateException missing() {
    return new IllegalStateException(
        "the command declares an output format that it does not support");
  }

  @Override
  public void put(PutResponse put) {
    throw missing();
  }

  @Override
  public void range(Listing<RangeResponse, KeyValue> range, boolean valuesOnly) {
    throw missing();
  }

  @Override
  public void delete(Listing<DeleteRangeResponse, KeyValue> delete) {
    throw missing();
  }

  @Override
  public void txn(Listing<TxnResponse, Operation> txn) {
    throw missing();
  }

  @Override
  public void watch(Listing<WatchResponse, Event> watch) {
    throw missing();
  }

  @Override
  public void leaseGrant(LeaseGrantResponse lease) {
    throw missing();
  }

  @Override
  public void leaseRevoke(long id, LeaseRevokeResponse revoked) {
    throw missing();
  }

  @Override
  public void leaseTimeToLive(Listing<LeaseTimeToLiveResponse, ByteString> keys, boolean withKeys) {
    throw missing();
  }

  @Override
  public void leases(LeaseLeasesResponse leases) {
    throw missing();
  }

  @Override
  public void leaseKeepAlive(LeaseKeepAliveResponse lease) {
    throw missing();
  }

  @Override
  public void members(MemberListResponse members) {
    throw missing();
  }

  @Override
  public void memberAdd(String name, MemberAddResponse added) {
    throw missing();
  }

  @Override
  public void memberChange(MemberChange change) {
    throw missing();
  }

  @Override
  public void statuses(List<EndpointStatus> all) {
    throw missing();
  }
}
