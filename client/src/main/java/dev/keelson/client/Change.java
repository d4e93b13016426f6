package dev.keelson.client;

import dev.keelson.api.mvccpb.Event;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A watch event: a put or a deletion of one key. */
public final class Change {
  /** The type of a change. */
  public enum Type {
    PUT,
    DELETE
  }

  private final Type type;
  private final KeyValue current;
  private final @Nullable KeyValue previous;

  private Change(Type type, KeyValue current, @Nullable KeyValue previous) {
    this.type = type;
    this.current = current;
    this.previous = previous;
  }

  static Change of(Event event, Namespace namespace) {
    return new Change(
        event.getType() == Event.EventType.DELETE ? Type.DELETE : Type.PUT,
        namespace.inward(event.getKv()),
        event.hasPrevKv() ? namespace.inward(event.getPrevKv()) : null);
  }

  /** Returns whether this change is a put or a deletion. */
  public Type type() {
    return type;
  }

  /** Returns {@code true} for a put, and {@code false} for a deletion. */
  public boolean isPut() {
    return type == Type.PUT;
  }

  /** Returns the key that was written or deleted. */
  public Bytes key() {
    return current.key();
  }

  /** Returns the revision of this change. */
  public long revision() {
    return current.modRevision();
  }

  /** Returns the key-value pair after a put, or an empty optional for a deletion. */
  public Optional<KeyValue> current() {
    return isPut() ? Optional.of(current) : Optional.empty();
  }

  /**
   * Returns the key-value pair before this change. The result is empty if {@link
   * WatchSpec#withPrevious()} was not set, the key did not exist, or the previous revision has been
   * compacted.
   */
  public Optional<KeyValue> previous() {
    return Optional.ofNullable(previous);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Change change
        && type == change.type
        && current.equals(change.current)
        && Objects.equals(previous, change.previous);
  }

  @Override
  public int hashCode() {
    return Objects.hash(type, current, previous);
  }

  @Override
  public String toString() {
    return type + " " + current;
  }
}
