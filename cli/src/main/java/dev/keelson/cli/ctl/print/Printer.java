package dev.keelson.cli.ctl.print;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import dev.keelson.api.etcdserverpb.LeaseGrantResponse;
import dev.keelson.api.etcdserverpb.LeaseKeepAliveResponse;
import dev.keelson.api.etcdserverpb.LeaseLeasesResponse;
import dev.keelson.api.etcdserverpb.LeaseRevokeResponse;
import dev.keelson.api.etcdserverpb.LeaseTimeToLiveResponse;
import dev.keelson.api.etcdserverpb.Member;
import dev.keelson.api.etcdserverpb.MemberAddResponse;
import dev.keelson.api.etcdserverpb.MemberListResponse;
import dev.keelson.api.etcdserverpb.RangeResponse;
import dev.keelson.api.etcdserverpb.ResponseHeader;
import dev.keelson.api.etcdserverpb.StatusResponse;
import dev.keelson.api.etcdserverpb.TxnResponse;
import dev.keelson.api.etcdserverpb.WatchResponse;
import dev.keelson.api.mvccpb.Event;
import java.util.List;

/**
 * Prints answers in one format. It has one method for each answer rather than a switch over their
 * types: the JVM links such a switch anew in each process, which takes longer than the call.
 */
public interface Printer extends KvPrinter {
  /** The printer of a format. */
  static Printer of(Format format, Output out, boolean hex) {
    return switch (format) {
      case SIMPLE -> new SimplePrinter(out, hex);
      case JSON -> new JsonPrinter(out, hex);
      case FIELDS -> new FieldsPrinter(out, hex);
      case TABLE -> new TablePrinter(out);
      case PROTOBUF -> new ProtobufPrinter(out);
    };
  }

  /** Prints an answer that knows its own formats. */
  void answer(Answer answer);

  /** Prints a range that is in memory. */
  default void range(RangeResponse range) {
    var fields = range.toBuilder().clearKvs().build();
    range(Listing.of(fields, range.getKvsList().iterator()), false);
  }

  void txn(Listing<TxnResponse, Operation> txn);

  void watch(Listing<WatchResponse, Event> watch);

  void leaseGrant(LeaseGrantResponse lease);

  void leaseRevoke(long id, LeaseRevokeResponse revoked);

  /**
   * Prints a lease's remaining time.
   *
   * @param withKeys whether its keys were requested
   */
  void leaseTimeToLive(Listing<LeaseTimeToLiveResponse, ByteString> keys, boolean withKeys);

  void leases(LeaseLeasesResponse leases);

  void leaseKeepAlive(LeaseKeepAliveResponse lease);

  void members(MemberListResponse members);

  void memberAdd(String name, MemberAddResponse added);

  void memberChange(MemberChange change);

  void statuses(List<EndpointStatus> all);

  /**
   * The response to the removal, update or promotion of a member.
   *
   * @param how the change in words, such as {@code removed from}
   */
  record MemberChange(
      long id, String how, MessageLite message, ResponseHeader header, List<Member> members) {}

  /** A member's status, and the endpoint that was asked. */
  record EndpointStatus(String endpoint, StatusResponse response) {}
}
