package dev.keelson.server.state.watch;

/**
 * Counts of the hub's watchers and deliveries.
 *
 * @param streams that are open
 * @param watchers of all streams
 * @param watchersBehind that read history
 * @param slowStreams whose clients read too slowly
 * @param waitingBytes of deliveries that are not sent yet
 * @param eventsSent since the start
 */
public record WatchStats(
    long streams,
    int watchers,
    int watchersBehind,
    int slowStreams,
    long waitingBytes,
    long eventsSent) {
  public static final WatchStats NONE = new WatchStats(0, 0, 0, 0, 0, 0);
}
