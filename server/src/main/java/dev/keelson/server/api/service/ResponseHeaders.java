package dev.keelson.server.api.service;

import dev.keelson.api.etcdserverpb.ResponseHeader;
import dev.keelson.raft.RaftStatus;
import dev.keelson.server.cluster.ServerIdentity;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** The header of every response: cluster, member, term and revision. */
final class ResponseHeaders {
  private final ServerIdentity identity;
  private final Supplier<RaftStatus> status;
  private final LongSupplier revision;

  /**
   * Headers of one member.
   *
   * @param revision of the last applied entry
   */
  ResponseHeaders(ServerIdentity identity, Supplier<RaftStatus> status, LongSupplier revision) {
    this.identity = identity;
    this.status = status;
    this.revision = revision;
  }

  /** At the revision of this moment. */
  ResponseHeader now() {
    return at(revision.getAsLong());
  }

  ResponseHeader at(long revision) {
    return withoutRevision().setRevision(revision).build();
  }

  /** As of now. */
  long term() {
    return status.get().term();
  }

  /** As membership calls answer. */
  ResponseHeader.Builder withoutRevision() {
    return ResponseHeader.newBuilder()
        .setClusterId(identity.clusterId())
        .setMemberId(identity.memberId())
        .setRaftTerm(status.get().term());
  }
}
