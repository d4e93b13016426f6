package dev.keelson.cli.migrate;

import java.util.Map;

/**
 * What a migration tells of its course.
 *
 * @param text for people, in one line
 * @param figures for programs
 */
public record News(Event event, String text, Map<String, Long> figures) {
  /** The kinds of news. */
  public enum Event {
    /** The target is a copy of the source, of an earlier revision. */
    COMPARED,
    /** Comes every second. */
    FOLLOWING,
    WARNING,
    /** The new cluster has everything, and the old cluster must now be stopped. */
    BLOCKED,
    /** Clients can change over. */
    CUT_OVER,
    /** Both have the same content after the cut-over. */
    DONE,
    /** Stopped, to be taken up again. */
    PAUSED
  }

  public News {
    figures = Map.copyOf(figures);
  }

  static News warning(String text) {
    return new News(Event.WARNING, text, Map.of());
  }
}
