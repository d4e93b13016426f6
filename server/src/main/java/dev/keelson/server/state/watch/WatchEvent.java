package dev.keelson.server.state.watch;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.WatchResponse;
import dev.keelson.api.mvccpb.Event;
import dev.keelson.api.mvccpb.KeyValue;
import dev.keelson.server.state.apply.WireBytes;
import dev.keelson.server.state.apply.WireKeyValues;
import dev.keelson.storage.mvcc.AppliedChange;
import dev.keelson.storage.mvcc.Change;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A change as an event for watchers. The hub encodes it once and shares it between streams. Other
 * threads may read it after its delivery.
 */
public final class WatchEvent {
  /** The tags, lengths and numbers of an event take at most this much. */
  private static final int ENVELOPE_BYTES = 80;

  private final AppliedChange applied;

  /** Null on the hub's thread, which leaves that read to the {@link PreviousLoader}. */
  private final @Nullable PreviousValues previousValues;

  private @Nullable ByteString plain;
  private volatile @Nullable ByteString withPrevious;

  /** Whether the {@link PreviousLoader} has this event. Confined to the hub's thread. */
  boolean requested;

  /** Reads the values that changes have replaced. */
  @FunctionalInterface
  public interface PreviousValues {
    /** The key at the revision before the change; empty if it was absent, or is compacted. */
    Optional<dev.keelson.storage.mvcc.KeyValue> before(Change change);
  }

  /** An event that never reads the store. */
  WatchEvent(AppliedChange applied) {
    this.applied = applied;
    this.previousValues = null;
  }

  /** An event that reads its previous value when it is encoded. */
  WatchEvent(Change change, PreviousValues previousValues) {
    this.applied = new AppliedChange(change, new AppliedChange.Previous.Unread(0));
    this.previousValues = previousValues;
  }

  public Change change() {
    return applied.change();
  }

  public long revision() {
    return applied.change().revision().main();
  }

  boolean isWantedBy(WatchSpec.Options options) {
    return applied.change() instanceof Change.Put ? options.puts() : options.deletes();
  }

  /** Whether it can be sent with its previous value only after {@link #load}. */
  boolean needsLoad() {
    return previousValues == null
        && applied.previous() instanceof AppliedChange.Previous.Unread
        && !(change() instanceof Change.Put put
            && put.kv().createRevision() == put.kv().modRevision());
  }

  void load(PreviousValues source) {
    withPrevious = encode(true, source);
  }

  boolean isLoaded() {
    return withPrevious != null;
  }

  /** Encodes the event and returns its size. If it needs a load, returns a fixed estimate. */
  int size(boolean previous) {
    if (previous
        && needsLoad()
        && applied.previous() instanceof AppliedChange.Previous.Unread(int bytes)) {
      int value = change() instanceof Change.Put put ? put.kv().value().length() : 0;
      return ENVELOPE_BYTES + change().key().length() + value + bytes;
    }
    return wire(previous).size();
  }

  /** The event as a field of a WatchResponse, tag and length included. */
  ByteString wire(boolean previous) {
    var known = previous ? withPrevious : plain;
    if (known != null) {
      return known;
    }
    var encoded = encode(previous, previousValues);
    if (previous) {
      withPrevious = encoded;
    } else {
      plain = encoded;
    }
    return encoded;
  }

  /**
   * Returns what {@link #wire} has encoded before the delivery; for other threads than the hub's.
   */
  public ByteString encoded(boolean previous) {
    var known = previous ? withPrevious : plain;
    if (known == null) {
      throw new IllegalStateException("an event was delivered before it was encoded");
    }
    return known;
  }

  private ByteString encode(boolean previous, @Nullable PreviousValues source) {
    var event = Event.newBuilder();
    switch (applied.change()) {
      case Change.Put(var unused, var kv) -> {
        event.setKv(WireKeyValues.of(kv));
        if (previous && kv.createRevision() != kv.modRevision()) {
          before(source).ifPresent(before -> event.setPrevKv(WireKeyValues.of(before)));
        }
      }
      case Change.Delete(var revision, var key) -> {
        event.setType(Event.EventType.DELETE);
        // W9: nothing but the key and the deleting revision.
        event.setKv(
            KeyValue.newBuilder().setKey(WireBytes.of(key)).setModRevision(revision.main()));
        if (previous) {
          before(source).ifPresent(before -> event.setPrevKv(WireKeyValues.of(before)));
        }
      }
    }
    return SharedEncoding.asField(WatchResponse.EVENTS_FIELD_NUMBER, event.build());
  }

  /** The key at the revision before, whatever the same transaction did in between (W10). */
  private Optional<dev.keelson.storage.mvcc.KeyValue> before(@Nullable PreviousValues source) {
    return switch (applied.previous()) {
      case AppliedChange.Previous.Known(var kv) -> Optional.of(kv);
      case AppliedChange.Previous.Absent unused -> Optional.empty();
      case AppliedChange.Previous.Unread unused -> requireNonNull(source).before(applied.change());
    };
  }
}
