package dev.keelson.api.keys;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;
import java.util.BitSet;
import java.util.List;

/**
 * A pattern for keys, whose segments are separated by {@code /}. The segment {@code *} matches one
 * segment, and {@code **} matches any number of segments, including none. Immutable.
 */
public final class KeyPattern {
  /** The segment that matches one segment. */
  public static final String ONE = "*";

  /** The segment that matches any number of segments. */
  public static final String ANY = "**";

  private final String text;
  private final List<String> segments;
  private final List<byte[]> encoded;

  private KeyPattern(String text, List<String> segments) {
    this.text = text;
    this.segments = segments;
    this.encoded = segments.stream().map(segment -> segment.getBytes(UTF_8)).toList();
  }

  /**
   * Parses a pattern.
   *
   * @throws IllegalArgumentException with the reason and an example of a valid pattern
   */
  public static KeyPattern parse(String text) {
    if (text.isEmpty()) {
      throw invalid("the pattern is empty");
    }
    var segments = List.of(text.split("/", -1));
    if (segments.stream().anyMatch(segment -> segment.contains(ONE) && !isWildcard(segment))) {
      throw invalid("* must be a whole segment between slashes");
    }
    return new KeyPattern(text, segments);
  }

  /** The exception for an invalid pattern, for callers that accept only some patterns. */
  public static IllegalArgumentException invalid(String reason) {
    return new IllegalArgumentException(
        "invalid pattern: " + reason + "; valid examples are /tenant-a/ and /registry/*/");
  }

  private static boolean isWildcard(String segment) {
    return segment.equals(ONE) || segment.equals(ANY);
  }

  /** The text between the slashes. The last segment is empty if the pattern ends with a slash. */
  public List<String> segments() {
    return segments;
  }

  public boolean hasWildcard() {
    return text.contains(ONE);
  }

  /** The bytes before the first wildcard. Every matching key starts with them. */
  public byte[] literalPrefix() {
    return (hasWildcard() ? text.substring(0, text.indexOf(ONE)) : text).getBytes(UTF_8);
  }

  /** Whether the pattern matches the whole key. */
  public boolean matches(byte[] key) {
    return ends(key).get(key.length);
  }

  /** Whether the pattern matches the key or a prefix of the key. */
  public boolean matchesPrefixOf(byte[] key) {
    return !ends(key).isEmpty();
  }

  /** The positions at which a match can end. Tracking all of them avoids backtracking. */
  private BitSet ends(byte[] key) {
    var positions = new BitSet();
    positions.set(0);
    for (int i = 0; i < segments.size() && !positions.isEmpty(); i++) {
      boolean last = i == segments.size() - 1;
      positions =
          segments.get(i).equals(ANY)
              ? afterAny(key, positions.nextSetBit(0), last)
              : afterSegment(key, positions, i, last);
    }
    return positions;
  }

  private static BitSet afterAny(byte[] key, int first, boolean last) {
    var next = new BitSet();
    next.set(last ? key.length : first);
    for (int at = first; !last && at < key.length; at++) {
      if (key[at] == '/') {
        next.set(at + 1);
      }
    }
    return next;
  }

  private BitSet afterSegment(byte[] key, BitSet starts, int segment, boolean last) {
    var next = new BitSet();
    for (int start = starts.nextSetBit(0); start >= 0; start = starts.nextSetBit(start + 1)) {
      int end = segmentEnd(key, start, segment);
      if (end >= 0 && last) {
        next.set(end);
      } else if (end >= 0 && end < key.length && key[end] == '/') {
        next.set(end + 1);
      }
    }
    return next;
  }

  /** Returns -1 if the segment does not match at this position. */
  private int segmentEnd(byte[] key, int start, int segment) {
    if (segments.get(segment).equals(ONE)) {
      int end = start;
      while (end < key.length && key[end] != '/') {
        end++;
      }
      return end;
    }
    byte[] literal = encoded.get(segment);
    int end = start + literal.length;
    return end <= key.length && Arrays.equals(key, start, end, literal, 0, literal.length)
        ? end
        : -1;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof KeyPattern pattern && text.equals(pattern.text);
  }

  @Override
  public int hashCode() {
    return text.hashCode();
  }

  /** The pattern as it was written. */
  @Override
  public String toString() {
    return text;
  }
}
