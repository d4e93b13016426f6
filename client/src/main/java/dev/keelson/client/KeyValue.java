package dev.keelson.client;

/**
 * A key-value pair and its metadata at one revision.
 *
 * @param key the key
 * @param value the value
 * @param createRevision the revision at which the key was created
 * @param modRevision the revision at which the key was last modified
 * @param version the number of puts since the key was created, starting at 1
 * @param lease the ID of the lease that the key is attached to, or 0 if there is none
 */
public record KeyValue(
    Bytes key, Bytes value, long createRevision, long modRevision, long version, long lease) {

  /** Returns the value decoded as UTF-8. */
  public String text() {
    return value.utf8();
  }
}
