package dev.keelson.cli.history;

import com.github.difflib.DiffUtils;
import com.github.difflib.UnifiedDiffUtils;
import com.github.difflib.algorithm.DiffAlgorithmListener;
import com.github.difflib.patch.ChangeDelta;
import com.github.difflib.patch.Chunk;
import com.github.difflib.patch.Patch;
import java.util.List;

/** Compares two texts line by line. */
public final class UnifiedDiff {
  private static final int CONTEXT_LINES = 3;

  /** The shortest difference takes quadratic time. Beyond this, all lines count as replaced. */
  private static final int MAX_EDITS = 4_000;

  private UnifiedDiff() {}

  /** The hunks in unified format, without the two heading lines. Empty for equal texts. */
  public static List<String> of(String before, String after) {
    boolean bothEndLines = endsLine(before) && endsLine(after);
    List<String> from = lines(before, bothEndLines);
    List<String> to = lines(after, bothEndLines);
    List<String> lines =
        UnifiedDiffUtils.generateUnifiedDiff("", "", from, patch(from, to), CONTEXT_LINES);
    return lines.stream().skip(2).toList();
  }

  private static boolean endsLine(String text) {
    return text.isEmpty() || text.endsWith("\n");
  }

  /** A final line feed that only one text has is shown as an empty line. */
  private static List<String> lines(String text, boolean withoutLast) {
    List<String> lines = List.of(text.split("\n", -1));
    return withoutLast || text.isEmpty() ? lines.subList(0, lines.size() - 1) : lines;
  }

  private static Patch<String> patch(List<String> from, List<String> to) {
    try {
      return DiffUtils.diff(from, to, new EditLimit());
    } catch (TooDifferentException e) {
      var patch = new Patch<String>();
      patch.addDelta(new ChangeDelta<>(new Chunk<>(0, from), new Chunk<>(0, to)));
      return patch;
    }
  }

  private static final class EditLimit implements DiffAlgorithmListener {
    @Override
    public void diffStart() {}

    @Override
    public void diffStep(int edits, int max) {
      if (edits > MAX_EDITS) {
        throw new TooDifferentException();
      }
    }

    @Override
    public void diffEnd() {}
  }

  private static final class TooDifferentException extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }
}
