package dev.keelson.storage.mvcc;

import dev.keelson.raft.Bytes;
import dev.keelson.storage.mvcc.engine.EngineFactory;
import dev.keelson.storage.mvcc.engine.Family;
import dev.keelson.storage.mvcc.engine.KvEngine;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A temporary store with the current version of each key of a corrupt one. An unreadable value is
 * replaced by zeros until {@link #finish}, so that commands which do not read it have the same
 * effect as in the original. Confined to one thread.
 */
public final class SalvagedStore implements AutoCloseable {
  /** For a lease whose keys are readable, but whose record is not. */
  public static final long REPLACED_TTL_SECONDS = 3_600;

  private static final byte[] EMPTY = new byte[0];

  private final Path directory;
  private final KvEngine engine;
  private final KvEngine notes;
  private final BufferedWrites records;
  private final KeyLosses losses;
  private final Set<Long> replacedLeases = new HashSet<>();
  private StoreState.Totals totals = StoreState.Totals.ZERO;
  private long newestRevision;
  private long lostValues;
  private Certainty certainty = new Certainty(false, false, false, false);
  private @Nullable MvccStore store;

  /**
   * The parts that are known to equal the original.
   *
   * @param position the applied entry and the revision; otherwise both are lower limits
   * @param keys which keys exist, and their versions
   * @param settings the data of {@link MvccStore#putMeta}
   */
  public record Certainty(boolean position, boolean keys, boolean leases, boolean settings) {
    public static final Certainty ALL = new Certainty(true, true, true, true);
  }

  /** Creates an empty store in a directory that the caller deletes. */
  public SalvagedStore(EngineFactory engines, Path scratch) {
    this.directory = scratch.resolve("store");
    this.engine = engines.open(directory);
    this.notes = engines.open(scratch.resolve("losses"));
    this.records = new BufferedWrites(engine);
    this.losses = new KeyLosses(new BufferedWrites(notes));
  }

  /**
   * Fills the store. Call it once.
   *
   * @param keptNotes the names of the notes to copy
   */
  public void fill(RecordSalvage source, List<String> keptNotes, MvccConfig config) {
    var current = source.currentState();
    byte[] encoded = current.orElseGet(source::newestState);
    var state = StoreState.decode(encoded);
    long limit = current.isPresent() ? state.revision() : Long.MAX_VALUE;
    var gaps =
        new IndexSalvage(source.source(), limit, StoreState.isUnfinished(encoded))
            .run(source.files(), new BufferedWrites(notes), this::addKey);
    boolean leases =
        source.copy(Family.LEASES, LeaseCodec.RECORDS_FROM, LeaseCodec.RECORDS_TO, records);
    boolean settings =
        source.copy(Family.META, MetaKeys.opaqueFrom(), MetaKeys.opaqueTo(), records);
    keptNotes.forEach(name -> source.copyNote(name, records));
    certainty = new Certainty(current.isPresent(), gaps.isEmpty(), leases, settings);
    verify(state, StoreState.lacksMetaHash(encoded), gaps);

    source.files().forEach(Family.CHANGES, EMPTY, EMPTY, this::addValue);
    replaceMissing();
    var salvaged =
        new StoreState(
            state.applied(),
            Math.max(state.revision(), newestRevision),
            state.compactRevision(),
            state.writtenBytes(),
            totals,
            state.window(),
            state.tracked());
    records.put(Family.META, MetaKeys.STATE.toArray(), salvaged.encode());
    store = MvccStore.open(records.written(), config);
  }

  private void addKey(Bytes key, VersionHead head) {
    writeHead(key, head);
    totals = totals.plus(head);
    newestRevision = Math.max(newestRevision, head.main());
  }

  private void writeHead(Bytes key, VersionHead head) {
    records.put(Family.LATEST, key.toArray(), head.encode());
    records.put(Family.HISTORY, KeyCodec.historyKey(key, head.main(), head.sub()), head.encode());
    if (head.lease() != 0) {
      records.put(Family.LEASES, LeaseCodec.attachmentKey(head.lease(), key), EMPTY);
    }
  }

  /** The hash in the state record covers keys, leases and settings, so a match proves them all. */
  private void verify(StoreState state, boolean lacksMetaHash, List<ScanBounds> gaps) {
    PendingLeases.forEachStored(records.written(), lease -> totals = totals.plus(lease));
    var expected = state.totals().plusHash(lacksMetaHash ? ContentScan.metaHash(engine) : 0);
    totals = totals.plusHash(ContentScan.metaHash(engine));
    // Without any state record, an empty result would match that of a new store.
    if (totals.equals(expected) && (certainty.position || !state.equals(StoreState.FRESH))) {
      certainty = Certainty.ALL;
    } else if (certainty.equals(Certainty.ALL) || mayPrecede(state, gaps)) {
      certainty = new Certainty(certainty.position, false, false, false);
      losses.doubtAll();
    } else {
      gaps.forEach(gap -> losses.doubt(ScanBounds.between(gap.from(), gap.to())));
    }
  }

  /**
   * Whether the keys may be older than the state record, so that the WAL after it does not name all
   * outdated ones. A manifest that has lost its end ignores the files with the newest records.
   */
  private boolean mayPrecede(StoreState state, List<ScanBounds> gaps) {
    // The versions in a gap come from such files too.
    return !certainty.position && (newestRevision <= state.revision() || !gaps.isEmpty());
  }

  /** A version never changes, so any file may supply the value that a head describes. */
  private void addValue(byte[] at, byte[] change) {
    if (!ChangeCodec.isDelete(change)
        && engine
            .get(Family.LATEST, ChangeCodec.keyValue(change).key().toArray())
            .map(VersionHead::decode)
            .filter(head -> head.main() == KeyCodec.changeMain(at))
            .filter(head -> head.equals(IndexSalvage.headOf(change, KeyCodec.changeSub(at))))
            .isPresent()) {
      records.put(Family.CHANGES, at, change);
    }
  }

  private void replaceMissing() {
    try (var keys = records.written().scan(Family.LATEST, EMPTY, EMPTY)) {
      while (keys.next()) {
        var head = VersionHead.decode(keys.value());
        if (engine.get(Family.CHANGES, KeyCodec.changeKey(head.main(), head.sub())).isEmpty()) {
          replaceValue(Bytes.wrap(keys.key()), head);
        }
        // Without its lease, the key would never expire.
        if (head.lease() != 0
            && PendingLeases.stored(engine, head.lease()).isEmpty()
            && replacedLeases.add(head.lease())) {
          var lease = new StoredLease(head.lease(), REPLACED_TTL_SECONDS, 0, 0);
          records.put(Family.LEASES, LeaseCodec.recordKey(lease.id()), LeaseCodec.encode(lease));
        }
      }
    }
  }

  private void replaceValue(Bytes key, VersionHead head) {
    var zeros = head.with(key, Bytes.wrap(new byte[(int) head.size(key) - key.length()]));
    byte[] change = new byte[ChangeCodec.length(zeros)];
    ChangeCodec.writePut(change, 0, zeros);
    records.put(Family.CHANGES, KeyCodec.changeKey(head.main(), head.sub()), change);
    writeHead(key, IndexSalvage.headOf(change, head.sub()));
    losses.lose(key.toArray(), head);
    lostValues++;
  }

  public MvccStore store() {
    if (store == null) {
      throw new IllegalStateException("the salvaged store is not filled");
    }
    return store;
  }

  /** Where the engine of {@link #store} keeps its files. */
  public Path directory() {
    return directory;
  }

  public Certainty certainty() {
    return certainty;
  }

  /** Whether nothing of the original's current state is lost or uncertain. */
  public boolean isExact() {
    return certainty.equals(Certainty.ALL) && lostValues == 0;
  }

  /** The number of leases that got {@link #REPLACED_TTL_SECONDS}. */
  public int replacedLeases() {
    return replacedLeases.size();
  }

  public KeyLosses losses() {
    return losses;
  }

  /** Whether the current value of a key in the range is unreadable. Call it between commands. */
  public boolean hasLostValue(KeyRange range) {
    try (var lost = losses.lost(ScanBounds.latest(range))) {
      while (lost.next()) {
        if (isCurrent(lost.key(), VersionHead.decode(lost.value()))) {
          return true;
        }
      }
      return false;
    }
  }

  private boolean isCurrent(byte[] key, VersionHead head) {
    var txn = store().begin();
    boolean isCurrent =
        txn.get(Bytes.wrap(key)).filter(kv -> kv.modRevision() == head.main()).isPresent();
    txn.commit();
    return isCurrent;
  }

  /**
   * Compacts the incomplete history, and removes the versions without a value. Afterwards, only
   * {@link StoreView#content} may be used.
   */
  public void finish() {
    var open = store();
    var unused = open.scheduleCompaction(open.pendingRevision());
    open.commitBatch(open.applied());
    while (open.compactor().step()) {}
    try (var lost = losses.lost(new ScanBounds(Bytes.EMPTY, Bytes.EMPTY))) {
      while (lost.next()) {
        var head = VersionHead.decode(lost.value());
        if (!isCurrent(lost.key(), head)) {
          losses.regain(lost.key());
        }
        records.delete(Family.CHANGES, KeyCodec.changeKey(head.main(), head.sub()));
      }
    }
    var unusedEngine = records.written();
    open.commitBatch(open.applied());
  }

  @Override
  public void close() {
    if (store == null) {
      engine.close();
    } else {
      store.close();
    }
    notes.close();
  }
}
