package dev.keelson.server.state.auth;

import dev.keelson.raft.Bytes;
import dev.keelson.storage.mvcc.KeyInterval;
import java.util.ArrayList;
import java.util.List;

/** The permissions of all roles of one user together (AU36). */
final class Rights {
  private final boolean root;
  private final KeySpans readable;
  private final KeySpans writable;

  private Rights(boolean root, KeySpans readable, KeySpans writable) {
    this.root = root;
    this.readable = readable;
    this.writable = writable;
  }

  static Rights of(boolean root, List<Permission> permissions) {
    var readable = new ArrayList<KeySpan>();
    var writable = new ArrayList<KeySpan>();
    for (var permission : permissions) {
      var span = KeySpan.of(permission.key(), permission.rangeEnd());
      if (permission.kind().reads()) {
        readable.add(span);
      }
      if (permission.kind().writes()) {
        writable.add(span);
      }
    }
    return new Rights(root, KeySpans.of(readable), KeySpans.of(writable));
  }

  /** Whether the user has the role {@code root}, whatever its own name is (AU35). */
  boolean isRoot() {
    return root;
  }

  List<KeyInterval> readable() {
    return root ? List.of(KeyInterval.ALL) : readable.intervals();
  }

  boolean mayRead(Bytes key, Bytes rangeEnd) {
    return root || readable.cover(key, rangeEnd);
  }

  boolean mayWrite(Bytes key, Bytes rangeEnd) {
    return root || writable.cover(key, rangeEnd);
  }
}
