package dev.keelson.server.replication.transport;

import dev.keelson.storage.snapshot.SnapshotSource;

/** A peer waits for a snapshot for its repair. Any thread responds, once; no method blocks. */
public interface RepairRequest {
  /** Sends the snapshot, and closes it afterwards. */
  void send(SnapshotSource source, TransferListener listener);

  void refuse(String reason);
}
