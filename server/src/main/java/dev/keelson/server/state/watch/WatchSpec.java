package dev.keelson.server.state.watch;

import dev.keelson.storage.mvcc.KeyRange;

/**
 * A request for a watcher.
 *
 * @param id 0 if the hub is to choose (W2)
 * @param startRevision 0 for what comes after the registration (W4)
 */
public record WatchSpec(long id, KeyRange range, long startRevision, Options options) {

  /**
   * What a watcher's answers contain.
   *
   * @param puts false to leave them out (W8)
   * @param deletes false to leave them out (W8)
   * @param previous whether events have the state before the change (W10)
   * @param progress whether to send progress notifications when there are no events (W27)
   * @param fragments whether large answers may be split (W15)
   */
  public record Options(
      boolean puts, boolean deletes, boolean previous, boolean progress, boolean fragments) {
    public static final Options PLAIN = new Options(true, true, false, false, false);
  }
}
