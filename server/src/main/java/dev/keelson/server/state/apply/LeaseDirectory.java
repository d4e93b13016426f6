package dev.keelson.server.state.apply;

import dev.keelson.raft.Bytes;
import dev.keelson.storage.mvcc.Attachments;

/** The leases and their attached keys, as of the entry being applied. */
interface LeaseDirectory {
  /** For commands that put nothing. */
  LeaseDirectory NONE =
      new LeaseDirectory() {
        @Override
        public boolean exists(long leaseId) {
          return false;
        }

        @Override
        public Attachments attachments(long leaseId) {
          return Attachments.NONE;
        }

        @Override
        public boolean isAttached(Bytes key, long leaseId) {
          return false;
        }
      };

  boolean exists(long leaseId);

  Attachments attachments(long leaseId);

  boolean isAttached(Bytes key, long leaseId);
}
