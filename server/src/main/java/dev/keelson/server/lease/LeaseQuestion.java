package dev.keelson.server.lease;

import dev.keelson.server.replication.replica.Completion;

/** A client's request to renew a lease or to read its remaining time. */
record LeaseQuestion(long leaseId, boolean renew, long deadlineNanos, Asker asker) {

  /** Where the answer goes. */
  sealed interface Asker {
    /** A client of this member. */
    record Client(Completion<LeaseTime> completion) implements Asker {}

    /** A peer that forwarded the request to this member as the leader. */
    record Peer(long peer, long id) implements Asker {}
  }
}
