package dev.keelson.server.api.service;

import dev.keelson.api.etcdserverpb.LeaseGrantRequest;
import dev.keelson.api.etcdserverpb.LeaseGrantResponse;
import dev.keelson.server.api.call.Answer;
import dev.keelson.server.api.call.CallContext;
import java.util.function.LongConsumer;

/** The leases by which clients stand in line. */
record SessionLeases(LeaseService leases) {
  /** K2: of the lease that a client without one gets. It is not kept alive. */
  private static final long TTL_SECONDS = 60;

  /** The transaction that a lock or election call builds once it has its lease. */
  private static final int TXN_BYTES = 1_536;

  /**
   * Whether a call that names this lease gets one for itself. Otherwise another call of the same
   * lease stands in the same place, and may have been told that it is the first (K5).
   */
  static boolean isOfCall(long lease) {
    return lease == 0;
  }

  /** Goes on with the client's lease, or with a new one if it has none. */
  void with(long lease, CallContext call, Answer<?> answer, LongConsumer next) {
    call.charge(TXN_BYTES);
    if (!isOfCall(lease)) {
      next.accept(lease);
      return;
    }
    leases.grant(
        LeaseGrantRequest.newBuilder().setTTL(TTL_SECONDS).build(),
        call,
        new UnknownErrors<LeaseGrantResponse>(granted -> next.accept(granted.getID()), answer));
  }
}
