package dev.keelson.server.state.watch;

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
  private final AppliedChange applied;
  private final PreviousValues previousValues;
  private @Nullable ByteString plain;
  private @Nullable ByteString withPrevious;

  /** Reads the values that changes have replaced. */
  @FunctionalInterface
  public interface PreviousValues {
    /** The key at the revision before the change; empty if it was absent, or is compacted. */
    Optional<dev.keelson.storage.mvcc.KeyValue> before(Change change);
  }

  WatchEvent(AppliedChange applied, PreviousValues previousValues) {
    this.applied = applied;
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

  /** The event as a field of a WatchResponse, tag and length included. */
  ByteString wire(boolean previous) {
    var known = previous ? withPrevious : plain;
    if (known != null) {
      return known;
    }
    var encoded = encode(previous);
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

  private ByteString encode(boolean previous) {
    var event = Event.newBuilder();
    switch (applied.change()) {
      case Change.Put(var unused, var kv) -> {
        event.setKv(WireKeyValues.of(kv));
        if (previous && kv.createRevision() != kv.modRevision()) {
          before().ifPresent(before -> event.setPrevKv(WireKeyValues.of(before)));
        }
      }
      case Change.Delete(var revision, var key) -> {
        event.setType(Event.EventType.DELETE);
        // W9: nothing but the key and the deleting revision.
        event.setKv(
            KeyValue.newBuilder().setKey(WireBytes.of(key)).setModRevision(revision.main()));
        if (previous) {
          before().ifPresent(before -> event.setPrevKv(WireKeyValues.of(before)));
        }
      }
    }
    return SharedEncoding.asField(WatchResponse.EVENTS_FIELD_NUMBER, event.build());
  }

  /** The key at the revision before, whatever the same transaction did in between (W10). */
  private Optional<dev.keelson.storage.mvcc.KeyValue> before() {
    return switch (applied.previous()) {
      case AppliedChange.Previous.Known(var kv) -> Optional.of(kv);
      case AppliedChange.Previous.Absent unused -> Optional.empty();
      case AppliedChange.Previous.Unread unused -> previousValues.before(applied.change());
    };
  }
}
