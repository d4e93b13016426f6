package dev.keelson.storage.mvcc;

/** Ends a read that needs the disk after {@link ReadView#readDiskOnlyIf}. */
public final class CacheMissException extends RuntimeException {
  private static final long serialVersionUID = 1;

  CacheMissException() {
    super("the read needs the disk", null, false, false);
  }
}
