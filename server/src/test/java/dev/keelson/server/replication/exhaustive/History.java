package dev.keelson.server.replication.exhaustive;

import dev.keelson.raft.Entry;
import dev.keelson.raft.search.Broken;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** What a member has ever done, for the {@link Judge}. A power loss does not undo it. */
final class History {
  final Set<Long> termsLed = new TreeSet<>();

  /** The request IDs of puts whose clients were told that nothing has changed. */
  final Set<Long> refusedPuts = new TreeSet<>();

  private List<Entry> applied = List.of();

  /** The longest sequence of entries that the store has contained. */
  List<Entry> applied() {
    return applied;
  }

  void applied(List<Entry> entries) {
    int shared = Math.min(entries.size(), applied.size());
    Broken.unless(
        entries.subList(0, shared).equals(applied.subList(0, shared)),
        "I9: an applied entry is replaced");
    if (entries.size() > shared) {
      applied = entries;
    }
  }
}
