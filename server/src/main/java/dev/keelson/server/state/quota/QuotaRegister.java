package dev.keelson.server.state.quota;

import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.RequestOp;
import dev.keelson.api.quota.ClientSelector;
import dev.keelson.api.quota.QuotaRule;
import dev.keelson.raft.Bytes;
import dev.keelson.storage.mvcc.MvccStore;
import dev.keelson.storage.mvcc.SizeListener;
import dev.keelson.storage.mvcc.WriteTxn;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The quota rules and their counters, as part of the replicated state (ADR 19). The limits in this
 * class decide what a command does, so they can change only with a new feature level. Confined to
 * the apply thread, except where a method says otherwise.
 */
public final class QuotaRegister implements SizeListener {
  public static final int MAX_RULES = 1_000;

  /** Each request is compared with all of them. */
  public static final int MAX_CLIENT_RULES = 100;

  /** Further prefixes of a pattern share one counter. */
  public static final int MAX_COUNTERS = 10_000;

  /** The keys that one command counts, unless it names another number. */
  public static final int STEP_KEYS = 10_000;

  private static final int STEP_KEY_BYTES = 4 << 20;
  private static final Logger log = LoggerFactory.getLogger(QuotaRegister.class);

  private final int maxCounters;
  private final List<Counter> dirty = new ArrayList<>();
  private final AtomicLong rejected = new AtomicLong();
  private final AtomicLong warned = new AtomicLong();
  private SortedMap<String, Ledger> ledgers = new TreeMap<>();
  private final Map<ClientSelector, QuotaRule> clients = new HashMap<>();
  private int counters;
  private volatile QuotaRules rules = QuotaRules.NONE;
  private volatile boolean counting;

  private QuotaRegister(int maxCounters) {
    this.maxCounters = maxCounters;
  }

  /** Loads the committed quotas of a store, and follows its changes from now on. */
  public static QuotaRegister load(MvccStore store) {
    return load(store, MAX_COUNTERS);
  }

  /** As {@link #load(MvccStore)}, with fewer counters for tests. */
  public static QuotaRegister load(MvccStore store, int maxCounters) {
    var register = new QuotaRegister(maxCounters);
    register.reload(store);
    return register;
  }

  /** Switches to the store of a newly installed snapshot. */
  public void reload(MvccStore store) {
    dirty.clear(); // of a command that has failed to read
    try (var view = store.openView()) {
      ledgers = QuotaRecords.read(view.content());
      clients.clear();
      QuotaRecords.clientRules(view.content()).forEach(rule -> clients.put(rule.getClient(), rule));
    }
    counters = ledgers.values().stream().mapToInt(ledger -> ledger.counters.size()).sum();
    counting = ledgers.values().stream().anyMatch(Ledger::isCounting);
    publish(store);
  }

  /** The rules as of the last applied entry. Thread-safe. */
  public QuotaRules rules() {
    return rules;
  }

  /** Whether some rule still has existing keys to count. Thread-safe. */
  public boolean isCounting() {
    return counting;
  }

  /** The writes that a size limit has rejected since this member started. Thread-safe. */
  public long rejectedWrites() {
    return rejected.get();
  }

  /** The writes that only passed because their rule is warn-only. Thread-safe. */
  public long warnedWrites() {
    return warned.get();
  }

  /** Creates or replaces a rule. Returns false if there are too many rules. */
  public boolean set(MvccStore store, QuotaRule rule) {
    if (rule.hasClient()) {
      return setClient(store, rule);
    }
    var ledger = ledgers.get(rule.getPattern());
    if (ledger == null) {
      if (ledgers.size() >= MAX_RULES) {
        return false;
      }
      ledger = new Ledger(rule);
      ledgers.put(rule.getPattern(), ledger);
      recount(store, ledger);
      recountOverriddenBy(store, rule);
    } else if (ledger.counters.containsKey(Counter.SHARED)) {
      recount(store, ledger); // counters may have become free
    }
    ledger.rule = rule;
    ledger.counters.values().forEach(counter -> counter.logged = false);
    rulesChanged(store);
    return true;
  }

  /** Also drops expired rules, by the time in the new rule, which is the same on all members. */
  private boolean setClient(MvccStore store, QuotaRule rule) {
    clients.values().removeIf(old -> QuotaRules.isExpired(old, rule.getSetMillis()));
    if (clients.size() >= MAX_CLIENT_RULES && !clients.containsKey(rule.getClient())) {
      return false;
    }
    clients.put(rule.getClient(), rule);
    rulesChanged(store);
    return true;
  }

  /** Deletes the rule of a client. Returns false if there is none. */
  public boolean delete(MvccStore store, ClientSelector client) {
    boolean found = clients.remove(client) != null;
    if (found) {
      rulesChanged(store);
    }
    return found;
  }

  /** Deletes a rule. Returns false if there is none with this pattern. */
  public boolean delete(MvccStore store, String pattern) {
    var ledger = ledgers.remove(pattern);
    if (ledger == null) {
      return false;
    }
    reset(store, ledger, null);
    recountOverriddenBy(store, ledger.rule);
    rulesChanged(store);
    return true;
  }

  /** These rules lose keys to a new rule, or get back the keys of a deleted one. */
  private void recountOverriddenBy(MvccStore store, QuotaRule rule) {
    var pattern = RulePattern.of(rule);
    for (var other : ledgers.values()) {
      if (pattern.overrides(RulePattern.of(other.rule))) {
        recount(store, other);
      }
    }
  }

  private void recount(MvccStore store, Ledger ledger) {
    reset(store, ledger, ledger.literalPrefix());
  }

  private void reset(MvccStore store, Ledger ledger, @Nullable Bytes cursor) {
    // Sorted, because the state hash depends on the order of changes.
    for (var counter : new TreeMap<>(ledger.counters).values()) {
      counter.keys = 0;
      QuotaRecords.write(store, counter);
    }
    counters -= ledger.counters.size();
    ledger.counters.clear();
    ledger.cursor = cursor;
    QuotaRecords.writeCursor(store, ledger);
  }

  private void rulesChanged(MvccStore store) {
    publish(store);
    QuotaRecords.writeRules(store, rules);
    counting = ledgers.values().stream().anyMatch(Ledger::isCounting);
  }

  private void publish(MvccStore store) {
    var ofPrefixes = ledgers.values().stream().map(ledger -> ledger.rule);
    rules = new QuotaRules(Stream.concat(ofPrefixes, clients.values().stream()).toList());
    store.trackSizes(ledgers.isEmpty() ? null : this);
  }

  /** Counts the next existing keys of the rules that are counting. */
  public void countStep(MvccStore store, int maxKeys) {
    var step = new Step(maxKeys);
    var txn = store.begin();
    for (var ledger : ledgers.values()) {
      var from = ledger.cursor;
      if (from != null && !step.isSpent()) {
        ledger.cursor = null;
        txn.walkSizes(
            Ledger.range(ledger.literalPrefix(), from),
            (key, size) -> step.count(ledger, key, size));
        QuotaRecords.writeCursor(store, ledger);
      }
    }
    txn.commit();
    counting = ledgers.values().stream().anyMatch(Ledger::isCounting);
    endCommand(store);
  }

  private final class Step {
    private final int maxKeys;
    private int keys;
    private long keyBytes;

    Step(int maxKeys) {
      this.maxKeys = maxKeys;
    }

    boolean isSpent() {
      return keys >= maxKeys || keyBytes >= STEP_KEY_BYTES;
    }

    boolean count(Ledger ledger, Bytes key, long size) {
      if (isSpent()) {
        ledger.cursor = Bytes.wrap(key.toArray());
        return false;
      }
      keys++;
      keyBytes += key.length();
      rules
          .find(key)
          .filter(match -> ledgerOf(match) == ledger)
          .ifPresent(match -> add(ledger, match.prefix(), SizeListener.ABSENT, size));
      return true;
    }
  }

  @Override
  public void changed(Bytes key, long before, long after) {
    var match = before == after ? Optional.<QuotaRules.Match>empty() : rules.find(key);
    if (match.isPresent()) {
      var ledger = ledgerOf(match.get());
      if (ledger.hasCounted(key)) {
        add(ledger, match.get().prefix(), before, after);
      }
    }
  }

  private void add(Ledger ledger, Bytes matched, long before, long after) {
    var prefix = ledger.counterPrefix(matched, freeCounters() <= 0);
    var counter = ledger.counters.get(prefix);
    if (counter == null) {
      counter = new Counter(ledger, Bytes.wrap(prefix.toArray()));
      ledger.counters.put(counter.prefix, counter);
      counters++;
    }
    counter.add(before, after);
    if (counter.keys == 0) {
      ledger.counters.remove(prefix);
      counters--;
    }
    if (!counter.dirty) {
      counter.dirty = true;
      dirty.add(counter);
    }
  }

  /**
   * Stores the counters that the command has changed. This happens for each command, because
   * members form different batches and the state hash covers every change.
   */
  public void endCommand(MvccStore store) {
    if (dirty.isEmpty()) {
      return;
    }
    for (var counter : dirty) {
      counter.dirty = false;
      QuotaRecords.write(store, counter);
    }
    dirty.clear();
  }

  Ledger ledgerOf(QuotaRules.Match match) {
    return Objects.requireNonNull(ledgers.get(match.rule().getPattern()));
  }

  int freeCounters() {
    return maxCounters - counters;
  }

  /** The error message if the put would exceed a quota. Call it before the put. */
  public Optional<String> check(WriteTxn txn, PutRequest put) {
    if (ledgers.isEmpty() || hasSpace(put, 1, sizeOf(put))) {
      return Optional.empty();
    }
    var check = new WriteCheck(this, txn);
    check.put(put);
    return verdict(check.violations());
  }

  /** As for a put, for the operations that a transaction will execute, in their order. */
  public Optional<String> check(WriteTxn txn, Supplier<List<RequestOp>> operations) {
    if (ledgers.isEmpty()) {
      return Optional.empty();
    }
    var planned = operations.get();
    if (hasSpace(planned)) {
      return Optional.empty();
    }
    var check = new WriteCheck(this, txn);
    for (var operation : planned) {
      if (operation.hasRequestPut()) {
        check.put(operation.getRequestPut());
      } else if (operation.hasRequestDeleteRange()) {
        check.delete(operation.getRequestDeleteRange());
      }
    }
    return verdict(check.violations());
  }

  /** Whether the puts would fit even if all were new keys of one counter. */
  private boolean hasSpace(List<RequestOp> operations) {
    long keys = 0;
    long bytes = 0;
    for (var operation : operations) {
      if (operation.hasRequestPut()) {
        keys++;
        bytes += sizeOf(operation.getRequestPut());
        if (!hasSpace(operation.getRequestPut(), keys, bytes)) {
          return false;
        }
      }
    }
    return true;
  }

  /** Most writes are far from their limits, and so need no lookup of the sizes they replace. */
  private boolean hasSpace(PutRequest put, long keys, long bytes) {
    var match = rules.find(Bytes.wrap(put.getKey().toByteArray())).orElse(null);
    if (match == null) {
      return true;
    }
    var rule = match.rule();
    var used = ledgerOf(match).counters.get(match.prefix());
    return used != null
        && (rule.getMaxKeys() == 0 || used.keys + keys <= rule.getMaxKeys())
        && (rule.getMaxBytes() == 0 || used.bytes + bytes <= rule.getMaxBytes());
  }

  private static long sizeOf(PutRequest put) {
    return (long) put.getKey().size() + put.getValue().size();
  }

  private Optional<String> verdict(List<Growth> violations) {
    if (violations.isEmpty()) {
      return Optional.empty();
    }
    var enforced = violations.stream().filter(growth -> !growth.isWarnOnly()).findFirst();
    (enforced.isPresent() ? rejected : warned).incrementAndGet();
    var reported = enforced.orElse(violations.getFirst());
    if (reported.markLogged()) {
      log.warn("{}{}", reported.message(), enforced.isPresent() ? "" : " (warn-only)");
    }
    return enforced.map(Growth::message);
  }
}
