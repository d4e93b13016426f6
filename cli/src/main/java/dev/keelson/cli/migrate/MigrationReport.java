package dev.keelson.cli.migrate;

import dev.keelson.api.keys.DisplayText;
import dev.keelson.cli.ctl.Session;
import dev.keelson.cli.ctl.print.Format;
import dev.keelson.cli.ctl.print.NewsAnswer;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Prints the news of a migration: on a terminal the progress in a line that is drawn anew,
 * elsewhere a line of it from time to time.
 */
final class MigrationReport implements Consumer<News> {
  private static final int LINES_LEFT_OUT = 10;

  /** Back to the first column, with nothing behind it. */
  private static final String ANEW = "\r\u001b[K";

  private final Session session;
  private final Optional<Consumer<String>> screen;
  private int progress;

  MigrationReport(Session session) {
    this.session = session;
    boolean plain = session.settings().format() == Format.SIMPLE;
    this.screen = plain ? session.terminal().screen() : Optional.empty();
  }

  @Override
  public void accept(News news) {
    if (news.event() != News.Event.FOLLOWING) {
      print(news.event().name().toLowerCase(Locale.ROOT), news.text(), news.figures());
    } else if (screen.isPresent()) {
      screen.get().accept(ANEW + DisplayText.line(news.text()));
    } else if (progress++ % LINES_LEFT_OUT == 0) {
      print("following", news.text(), news.figures());
    }
  }

  void print(String event, String text, Map<String, Long> figures) {
    screen.ifPresent(line -> line.accept(ANEW));
    session.printer().answer(new NewsAnswer(event, text, figures));
    session.out().flush();
  }

  void print(String event, String text) {
    print(event, text, Map.of());
  }
}
