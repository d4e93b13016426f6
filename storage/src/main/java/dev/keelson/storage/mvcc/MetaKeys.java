package dev.keelson.storage.mvcc;

import dev.keelson.raft.Bytes;
import java.nio.charset.StandardCharsets;

/** The keys of the META family. */
final class MetaKeys {
  /** {@link StoreState}; written by the apply thread. */
  static final Bytes STATE = ascii("state");

  /** {@link CompactionProgress}; written by the compactor. */
  static final Bytes COMPACTION = ascii("compaction");

  private static final Bytes OPAQUE_PREFIX = ascii("meta/");
  private static final String NOTE_PREFIX = "note/";

  private MetaKeys() {}

  /** The engine key for data that the server keeps under this name. */
  static byte[] opaque(Bytes key) {
    byte[] prefixed = new byte[OPAQUE_PREFIX.length() + key.length()];
    System.arraycopy(OPAQUE_PREFIX.toArray(), 0, prefixed, 0, OPAQUE_PREFIX.length());
    System.arraycopy(
        key.backingArray(), key.backingOffset(), prefixed, OPAQUE_PREFIX.length(), key.length());
    return prefixed;
  }

  /** The engine key for a note of the server's, which is no part of the hash of the content. */
  static Bytes note(String name) {
    return ascii(NOTE_PREFIX + name);
  }

  /** The name that was given to {@link #note}. */
  static String noteName(byte[] key) {
    return new String(key, StandardCharsets.US_ASCII).substring(NOTE_PREFIX.length());
  }

  /** A lower bound for all {@link #opaque} keys. */
  static byte[] opaqueFrom() {
    return OPAQUE_PREFIX.toArray();
  }

  /** An upper bound for all {@link #opaque} keys. */
  static byte[] opaqueTo() {
    byte[] bound = OPAQUE_PREFIX.toArray();
    bound[bound.length - 1]++;
    return bound;
  }

  /** The name that was given to {@link #opaque}. */
  static Bytes keyOf(byte[] place) {
    int prefix = OPAQUE_PREFIX.length();
    return Bytes.wrap(place, prefix, place.length - prefix);
  }

  private static Bytes ascii(String name) {
    return Bytes.wrap(name.getBytes(StandardCharsets.US_ASCII));
  }
}
