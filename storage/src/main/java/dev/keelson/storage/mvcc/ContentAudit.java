package dev.keelson.storage.mvcc;

import dev.keelson.storage.mvcc.engine.EngineIterator;
import dev.keelson.storage.mvcc.engine.Family;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Verifies the sums that are updated with every change, by reading all data again, piece by piece
 * (DV-hash). Holds a snapshot of the engine until it is closed. Confined to one thread.
 */
public final class ContentAudit implements AutoCloseable {
  private static final byte[] EVERYTHING = new byte[0];

  private final StoreView view;
  private final Optional<StoreState> kept;
  private @Nullable EngineIterator latest;
  private @Nullable EngineIterator leases;
  private StoreState.Totals totals;

  /** Takes ownership of the view. */
  ContentAudit(StoreView view) {
    this.view = view;
    var snapshot = view.reader();
    // Data of an earlier version has no sums yet.
    this.kept =
        snapshot
            .get(Family.META, MetaKeys.STATE.toArray())
            .filter(encoded -> !StoreState.lacksMetaHash(encoded))
            .map(StoreState::decode);
    this.totals = StoreState.Totals.ZERO;
    if (kept.isPresent()) {
      totals = totals.plusHash(ContentScan.metaHash(snapshot));
      latest = snapshot.scan(Family.LATEST, EVERYTHING, EVERYTHING);
      leases = snapshot.scan(Family.LEASES, LeaseCodec.RECORDS_FROM, LeaseCodec.RECORDS_TO);
    }
  }

  /**
   * Reads on.
   *
   * @param atLeastBytes read before it returns, if there are so many
   * @return bytes that were read; 0 when all has been read
   */
  public long step(long atLeastBytes) {
    long bytes = 0;
    var keys = latest;
    while (keys != null && bytes < atLeastBytes) {
      if (keys.next()) {
        byte[] value = keys.value();
        totals = totals.plus(VersionHead.decode(value));
        bytes += keys.key().length + value.length;
      } else {
        keys.close();
        latest = null;
        keys = null;
      }
    }
    var records = leases;
    while (records != null && bytes < atLeastBytes) {
      if (records.next()) {
        byte[] value = records.value();
        totals = totals.plus(LeaseCodec.decode(records.key(), value));
        bytes += records.key().length + value.length;
      } else {
        records.close();
        leases = null;
        records = null;
      }
    }
    return bytes;
  }

  /** The difference that was found, once all has been read; empty if there is none. */
  public Optional<String> difference() {
    return kept.filter(state -> !totals.equals(state.totals()))
        .map(
            state ->
                "the store at %s records %s, but a scan found %s"
                    .formatted(state.applied(), state.totals(), totals));
  }

  @Override
  public void close() {
    if (latest != null) {
      latest.close();
    }
    if (leases != null) {
      leases.close();
    }
    view.close();
  }
}
