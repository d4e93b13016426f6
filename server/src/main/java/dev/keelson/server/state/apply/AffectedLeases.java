package dev.keelson.server.state.apply;

import dev.keelson.raft.Entry;
import dev.keelson.raft.EntryType;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Finds the leases whose records may change when entries are applied. */
public final class AffectedLeases {
  private AffectedLeases() {}

  public static Set<Long> of(List<Entry> entries) {
    var leases = new HashSet<Long>();
    for (var entry : entries) {
      if (entry.type() != EntryType.COMMAND) {
        continue;
      }
      var command = CommandCodec.decode(entry.payload());
      if (command.hasLeaseGrant()) {
        leases.add(command.getLeaseGrant().getLeaseId());
      }
      if (command.hasLeaseRevocation()) {
        leases.add(command.getLeaseRevocation().getLeaseId());
      }
      for (var checkpoint : command.getLeaseCheckpoints().getCheckpointsList()) {
        leases.add(checkpoint.getLeaseId());
      }
    }
    return leases;
  }
}
