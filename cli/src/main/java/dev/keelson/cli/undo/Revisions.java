package dev.keelson.cli.undo;

import dev.keelson.cli.ctl.CtlException;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** A set of revisions, written as in {@code 17 20-25}. */
final class Revisions {
  private static final Pattern RANGE = Pattern.compile("(\\d{1,18})(?:-(\\d{1,18}))?");

  /** From the first revision of each range to its last. */
  private final NavigableMap<Long, Long> ranges = new TreeMap<>();

  static boolean isMeant(String word) {
    return RANGE.matcher(word).matches();
  }

  /** Parses words for which {@link #isMeant} is true. */
  static Revisions parse(List<String> words) throws CtlException {
    var revisions = new Revisions();
    for (String word : words) {
      String[] ends = word.split("-", 2);
      long first = Long.parseLong(ends[0]);
      long last = Long.parseLong(ends[ends.length - 1]);
      if (first < 2 || last < first) {
        throw CtlException.badArgs(
            first < 2
                ? "cannot undo revision " + first + ": the first change has revision 2"
                : word + " is not a range of revisions: write the lower one first");
      }
      revisions.add(first, last);
    }
    return revisions;
  }

  void add(long first, long last) {
    long from = first;
    long to = last;
    for (var near = ranges.floorEntry(to + 1);
        near != null && near.getValue() >= from - 1;
        near = ranges.floorEntry(to + 1)) {
      from = Math.min(from, near.getKey());
      to = Math.max(to, near.getValue());
      ranges.remove(near.getKey());
    }
    ranges.put(from, to);
  }

  /** Removes the whole range that contains a revision, if there is one. */
  void removeRangeOf(long revision) {
    if (contains(revision)) {
      ranges.remove(ranges.floorKey(revision));
    }
  }

  Revisions copy() {
    var copy = new Revisions();
    copy.ranges.putAll(ranges);
    return copy;
  }

  boolean contains(long revision) {
    var range = ranges.floorEntry(revision);
    return range != null && revision <= range.getValue();
  }

  boolean isEmpty() {
    return ranges.isEmpty();
  }

  long first() {
    return ranges.firstKey();
  }

  long last() {
    return ranges.lastEntry().getValue();
  }

  List<String> words() {
    return ranges.entrySet().stream()
        .map(
            range ->
                range.getKey() + (range.getValue() > range.getKey() ? "-" + range.getValue() : ""))
        .toList();
  }

  /** Such as {@code revision 17} or {@code revisions 17 20-25}. */
  String text() {
    return (first() == last() ? "revision " : "revisions ") + String.join(" ", words());
  }
}
