package dev.keelson.client;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The result of a {@link Put}. */
public final class PutResult {
  private final long revision;
  private final @Nullable KeyValue previous;

  PutResult(long revision, @Nullable KeyValue previous) {
    this.revision = revision;
    this.previous = previous;
  }

  /** Returns the revision of the write. */
  public long revision() {
    return revision;
  }

  /**
   * Returns the previous key-value pair if the key existed and {@link Put#withPrevious()} was set,
   * otherwise an empty optional.
   */
  public Optional<KeyValue> previous() {
    return Optional.ofNullable(previous);
  }
}
