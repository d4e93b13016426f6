package dev.keelson.client;

import dev.keelson.api.status.StatusCode;

/** Thrown if the requested revision has been compacted. */
public final class CompactedException extends DefiniteException {
  private static final long serialVersionUID = 1L;

  private final long compactedRevision;

  CompactedException(long compactedRevision, String message) {
    super(StatusCode.OUT_OF_RANGE, message);
    this.compactedRevision = compactedRevision;
  }

  /** Returns the oldest revision that can still be read, or 0 if the server did not report it. */
  public long compactedRevision() {
    return compactedRevision;
  }
}
