package dev.keelson.cli.migrate;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Consumer;

/** A file next to the snapshot with the last revision of a cut-over that raised no alarm. */
public final class CutOverNote {
  private final Path file;

  public CutOverNote(Path snapshot) {
    this.file = Path.of(snapshot + ".done");
  }

  /** Empty if no cut-over was recorded. */
  public OptionalLong revision() {
    try {
      return OptionalLong.of(Long.parseLong(Files.readString(file).strip()));
    } catch (IOException | NumberFormatException e) {
      return OptionalLong.empty();
    }
  }

  /** Passes news on, and records the cut-over before clients are told to change over. */
  public Consumer<News> recording(Consumer<News> report) {
    return news -> {
      if (news.event() == News.Event.CUT_OVER) {
        try {
          Files.writeString(file, news.figures().get("revision") + "\n");
        } catch (IOException e) {
          String text = "cannot record the cut-over in " + file + ": do not run migrate again";
          report.accept(new News(News.Event.WARNING, text, Map.of()));
        }
      }
      report.accept(news);
    };
  }
}
