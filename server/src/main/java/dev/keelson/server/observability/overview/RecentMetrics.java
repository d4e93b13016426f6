package dev.keelson.server.observability.overview;

import dev.keelson.machine.time.Clock;
import dev.keelson.server.api.http.HttpEndpoint;
import dev.keelson.server.api.http.HttpQuery;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The metrics that the doctor reads. Collecting them costs more than the rest of a report, so they
 * are reused for ten seconds. Confined to one thread.
 */
final class RecentMetrics {
  private static final long REUSE_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** The first scrape of a process may take longer than peers wait for a report. */
  private static final long WAIT_MILLIS = 300;

  /**
   * Without connections, lag, shedding, conditions and WAL latency, which each report has up to
   * date, and the timeline, which has its own view.
   */
  private static final Pattern WANTED =
      Pattern.compile(
          "(?!etcd_network_|keelson_(member_(lag|shedding|condition)|wal_recent|backup_timeline)"
              + "|\\w+_bucket\\{)(keelson|etcd|process)_");

  private final HttpEndpoint endpoint;
  private final Clock clock;
  private CompletableFuture<Optional<String>> scrape =
      CompletableFuture.completedFuture(Optional.empty());
  private long scrapedNanos;

  RecentMetrics(HttpEndpoint endpoint, Clock clock) {
    this.endpoint = endpoint;
    this.clock = clock;
  }

  /** Empty if they are not ready in time. */
  Optional<String> text() {
    if (scrape.isDone()
        && (scrape.join().isEmpty() || clock.nanoTime() - scrapedNanos > REUSE_NANOS)) {
      var next = new CompletableFuture<Optional<String>>();
      scrape = next;
      scrapedNanos = clock.nanoTime();
      endpoint.answer(
          new HttpQuery(
              "",
              Map.of(),
              Runnable::run,
              reply ->
                  next.complete(
                      reply.status() == 200
                          ? Optional.of(wanted(reply.body()))
                          : Optional.empty())));
      return next.copy()
          .completeOnTimeout(Optional.empty(), WAIT_MILLIS, TimeUnit.MILLISECONDS)
          .join();
    }
    return scrape.getNow(Optional.empty());
  }

  private static String wanted(String page) {
    return page.lines()
        .filter(line -> WANTED.matcher(line).lookingAt())
        .collect(Collectors.joining("\n", "", "\n"));
  }
}
