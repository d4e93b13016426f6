package dev.keelson.server.replication.exhaustive;

import dev.keelson.raft.Entry;
import dev.keelson.raft.EntryType;
import dev.keelson.raft.LogPosition;
import dev.keelson.raft.SnapshotDescriptor;
import dev.keelson.raft.membership.Configuration;
import dev.keelson.raft.membership.ConfigurationCodec;
import dev.keelson.server.state.apply.WalLead;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The content of a store or a snapshot: the applied entries, and the record of {@link WalLead}. */
record StoreContent(List<Entry> entries, Optional<WalLead.Note> note) {
  static final StoreContent EMPTY = new StoreContent(List.of(), Optional.empty());
  private static final Configuration FIRST = Configuration.ofVoters(Set.of(1L, 2L, 3L));

  LogPosition position() {
    return entries.isEmpty() ? LogPosition.ZERO : entries.getLast().position();
  }

  SnapshotDescriptor descriptor() {
    return new SnapshotDescriptor(position(), configurationAfter(entries));
  }

  static Configuration configurationAfter(List<Entry> entries) {
    for (var entry : entries.reversed()) {
      if (entry.type() == EntryType.CONFIGURATION) {
        return ConfigurationCodec.decode(entry.payload());
      }
    }
    return FIRST;
  }
}
