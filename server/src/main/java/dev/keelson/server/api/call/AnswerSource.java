package dev.keelson.server.api.call;

import dev.keelson.storage.mvcc.ReadMemory;
import dev.keelson.storage.mvcc.ReadView;
import java.util.Optional;

/** Reads one response from a view in parts. Used by one read thread at a time. */
@FunctionalInterface
public interface AnswerSource {
  /** The next part, which is not empty. Not called again after the last one. */
  AnswerPart next();

  /** Creates the source of a response. */
  @FunctionalInterface
  interface Opener {
    /** Returns empty if it has ended the call itself. */
    Optional<AnswerSource> open(Resources resources);
  }

  /**
   * What a source may use.
   *
   * @param view stays open until the response is complete
   * @param memory is charged with what the source holds
   * @param sortBytes the memory for sorting
   */
  record Resources(ReadView view, ReadMemory memory, long sortBytes, StreamingLimits limits) {}
}
