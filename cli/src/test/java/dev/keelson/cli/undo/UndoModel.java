package dev.keelson.cli.undo;

import dev.keelson.api.etcdserverpb.RangeResponse;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/** The whole state of some keys at every revision, and what an undo must make of it. */
final class UndoModel {
  private final NavigableMap<Long, Map<String, Entry>> states = new TreeMap<>();

  record Entry(String value, long lease, long created, long changed) {
    Content content() {
      return new Content(value, lease);
    }
  }

  record Content(String value, long lease) {}

  /** What an undo must do with a key that is not in its earlier state. */
  record Expected(String action, Optional<Entry> wanted) {
    boolean writes() {
      return Set.of("restore", "overwrite", "delete").contains(action);
    }
  }

  /** The live leases, and whether the undo may change their keys. */
  record Leases(Set<Long> live, boolean included) {}

  /** Records the state after at most one more revision, and returns the keys that changed. */
  Set<String> record(RangeResponse all) {
    var state = new TreeMap<String, Entry>();
    for (var kv : all.getKvsList()) {
      state.put(
          kv.getKey().toStringUtf8(),
          new Entry(
              kv.getValue().toStringUtf8(),
              kv.getLease(),
              kv.getCreateRevision(),
              kv.getModRevision()));
    }
    long revision = all.getHeader().getRevision();
    boolean isNew = states.put(revision, state) == null;
    return isNew ? changedAt(revision) : Set.of();
  }

  long first() {
    return states.firstKey();
  }

  long last() {
    return states.lastKey();
  }

  Optional<Entry> at(long revision, String key) {
    return Optional.ofNullable(states.getOrDefault(revision, Map.of()).get(key));
  }

  boolean isNow(String key, Optional<Entry> wanted) {
    return at(last(), key).map(Entry::content).equals(wanted.map(Entry::content));
  }

  private Set<String> changedAt(long revision) {
    var keys = keysEver();
    keys.removeIf(key -> at(revision, key).equals(at(revision - 1, key)));
    return keys;
  }

  Set<String> keysEver() {
    var keys = new HashSet<String>();
    states.values().forEach(state -> keys.addAll(state.keySet()));
    return keys;
  }

  private List<Long> changesOf(String key) {
    return states.keySet().stream()
        .filter(revision -> !at(revision, key).equals(at(revision - 1, key)))
        .toList();
  }

  Map<String, Expected> revert(Predicate<Long> reverted, Leases leases) {
    var plan = new TreeMap<String, Expected>();
    for (String key : keysEver()) {
      var changes = changesOf(key).stream().dropWhile(reverted.negate()).toList();
      if (!changes.isEmpty()) {
        boolean conflict = !changes.stream().allMatch(reverted);
        expect(plan, key, at(changes.getFirst() - 1, key), conflict, leases);
      }
    }
    return plan;
  }

  Map<String, Expected> rewind(
      Predicate<String> matches, long to, long keepAfter, boolean prune, Leases leases) {
    var plan = new TreeMap<String, Expected>();
    for (String key : keysEver().stream().filter(matches).toList()) {
      expect(plan, key, at(to, key), changesOf(key).getLast() > keepAfter, leases);
      if (!prune && at(to, key).isEmpty()) {
        plan.computeIfPresent(key, (_, _) -> new Expected("keep", Optional.empty()));
      }
    }
    return plan;
  }

  /** Whether a pattern has a key at one of the two revisions, or lost one after a third. */
  boolean hasMatch(Predicate<String> matches, long to, long keepAfter) {
    return keysEver().stream()
        .filter(matches)
        .anyMatch(
            key ->
                at(to, key).isPresent()
                    || at(last(), key).isPresent()
                    || changesOf(key).getLast() > keepAfter);
  }

  /** The keys or bytes of a prefix after a plan is written. */
  long usageAfter(Map<String, Expected> plan, String prefix, boolean bytes) {
    long usage = 0;
    for (String key : keysEver()) {
      Expected expected = plan.get(key);
      var entry = expected != null && expected.writes() ? expected.wanted() : at(last(), key);
      if (key.startsWith(prefix) && entry.isPresent()) {
        usage += bytes ? key.length() + entry.get().value().length() : 1;
      }
    }
    return usage;
  }

  private void expect(
      Map<String, Expected> plan,
      String key,
      Optional<Entry> wanted,
      boolean conflict,
      Leases leases) {
    if (isNow(key, wanted)) {
      return;
    }
    long wantedLease = wanted.map(Entry::lease).orElse(0L);
    boolean isLeased = at(last(), key).filter(entry -> entry.lease() != 0).isPresent();
    String action;
    if (conflict) {
      action = "conflict";
    } else if (wantedLease != 0 && !leases.live().contains(wantedLease)) {
      action = "lease_ended";
    } else if (!leases.included()
        && (isLeased || (wantedLease != 0 && key.endsWith("/%x".formatted(wantedLease))))) {
      action = "live_lease";
    } else if (wanted.isEmpty()) {
      action = "delete";
    } else {
      action = at(last(), key).isEmpty() ? "restore" : "overwrite";
    }
    plan.put(key, new Expected(action, wanted));
  }
}
