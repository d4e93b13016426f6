package dev.keelson.cli.undo;

import com.google.protobuf.ByteString;
import dev.keelson.api.keys.KeyPattern;
import dev.keelson.cli.ctl.KeySpan;
import java.util.List;
import java.util.function.Predicate;

/**
 * The keys that an undo considers.
 *
 * @param read ranges that contain all of these keys, and few others
 * @param watched a few ranges that contain all of these keys
 */
record Scope(List<KeySpan> read, List<KeySpan> watched, Predicate<ByteString> filter) {
  static Scope of(KeySpan span) {
    return new Scope(List.of(span), List.of(span), span::contains);
  }

  /** A pattern that ends with a slash is a prefix. Any other pattern matches whole keys. */
  static Scope of(List<KeyPattern> patterns) {
    var spans = patterns.stream().map(Scope::span).distinct().toList();
    return new Scope(spans, spans, key -> matches(patterns, key.toByteArray()));
  }

  private static KeySpan span(KeyPattern pattern) {
    var literal = ByteString.copyFrom(pattern.literalPrefix());
    return pattern.hasWildcard() || isPrefix(pattern)
        ? KeySpan.prefixOrAll(literal)
        : KeySpan.single(literal);
  }

  private static boolean matches(List<KeyPattern> patterns, byte[] key) {
    for (KeyPattern pattern : patterns) {
      if (matches(pattern, key)) {
        return true;
      }
    }
    return false;
  }

  static boolean matches(KeyPattern pattern, byte[] key) {
    return isPrefix(pattern) ? pattern.matchesPrefixOf(key) : pattern.matches(key);
  }

  private static boolean isPrefix(KeyPattern pattern) {
    return pattern.segments().getLast().isEmpty();
  }

  boolean contains(ByteString key) {
    return filter.test(key);
  }
}
