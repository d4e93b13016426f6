package dev.keelson.cli.undo;

import com.google.protobuf.ByteString;
import dev.keelson.cli.ctl.KeySpan;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Collects any number of keys in fixed memory, as a scope that may also contain other keys. */
final class ChangedKeys {
  /** Up to this many keys are read one by one, because they may be far apart. */
  private static final int FEW = 256;

  private static final int HASH_BITS = 26;
  private static final int MIXER = 0x9e3779b9;

  private final Set<ByteString> few = new HashSet<>();
  private final BitSet hashes = new BitSet();
  private ByteString first = ByteString.EMPTY;
  private ByteString last = ByteString.EMPTY;

  void add(ByteString key) {
    if (few.isEmpty() || Version.KEY_ORDER.compare(key, first) < 0) {
      first = key;
    }
    if (Version.KEY_ORDER.compare(key, last) > 0) {
      last = key;
    }
    if (few.size() <= FEW) {
      few.add(key);
    }
    hashes.set(bit(key));
  }

  Scope scope() {
    KeySpan all = KeySpan.between(first, last);
    return few.size() <= FEW
        ? new Scope(few.stream().map(KeySpan::single).toList(), List.of(all), few::contains)
        : new Scope(List.of(all), List.of(all), key -> all.contains(key) && hashes.get(bit(key)));
  }

  private static int bit(ByteString key) {
    return (key.hashCode() * MIXER) >>> (Integer.SIZE - HASH_BITS);
  }
}
