package dev.keelson.server.config;

import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;

/** Finds the known word nearest to an unknown one. */
public final class FlagSuggestion {
  private static final int SHORTEST_WORD = 3;
  private static final int LETTERS_PER_EDIT = 4;

  private FlagSuggestion() {}

  /** The nearest of {@code known}; empty if none is close enough to be a typing error. */
  public static Optional<String> nearest(String unknown, Collection<String> known) {
    // One edit turns most words of two letters into another command.
    boolean isShort = unknown.length() < SHORTEST_WORD;
    int allowed = Math.max(1, unknown.length() / LETTERS_PER_EDIT);
    return known.stream()
        .filter(
            word -> distance(unknown, word) <= allowed && (!isShort || word.startsWith(unknown)))
        .min(
            Comparator.<String>comparingInt(word -> distance(unknown, word))
                .thenComparing(Comparator.naturalOrder()));
  }

  /** The end of an error message about an unknown word, such as {@code ; did you mean 'name'?}. */
  static String advice(String unknown, Collection<String> known) {
    return nearest(unknown, known).map(word -> "; did you mean '" + word + "'?").orElse("");
  }

  /**
   * The Levenshtein distance, in which two swapped neighbours count once, less a bonus for a common
   * prefix: {@code election} suggests {@code election-timeout}, not another word of eight letters.
   */
  static int distance(String left, String right) {
    int edits = edits(left, right);
    boolean abbreviated = !left.isEmpty() && right.startsWith(left);
    return abbreviated ? Math.min(edits, 1) : edits;
  }

  private static int edits(String left, String right) {
    int[][] cost = new int[left.length() + 1][right.length() + 1];
    for (int row = 0; row <= left.length(); row++) {
      for (int column = 0; column <= right.length(); column++) {
        cost[row][column] =
            row == 0 || column == 0 ? row + column : cheapest(cost, left, right, row, column);
      }
    }
    return cost[left.length()][right.length()];
  }

  private static int cheapest(int[][] cost, String left, String right, int row, int column) {
    boolean same = left.charAt(row - 1) == right.charAt(column - 1);
    int best =
        Math.min(
            cost[row - 1][column - 1] + (same ? 0 : 1),
            Math.min(cost[row - 1][column], cost[row][column - 1]) + 1);
    boolean swapped =
        row > 1
            && column > 1
            && left.charAt(row - 1) == right.charAt(column - 2)
            && left.charAt(row - 2) == right.charAt(column - 1);
    return swapped ? Math.min(best, cost[row - 2][column - 2] + 1) : best;
  }
}
