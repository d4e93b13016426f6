package dev.keelson.examples.fencing;

import dev.keelson.client.Bytes;
import dev.keelson.client.ClientClosedException;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.KeelsonException;
import dev.keelson.client.recipe.Election;
import dev.keelson.client.recipe.Leadership;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;

/**
 * One instance of a service whose leader writes to the {@link Ledger}.
 *
 * <p>The worker checks that it leads before each job, but that is not enough. If it is paused or
 * cut off during the job, another worker becomes the leader, and this one still writes afterwards.
 * Only a fencing token lets the ledger reject that write.
 */
public final class Worker implements Runnable {
  private static final Duration SESSION_TTL = Duration.ofSeconds(3);
  private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(5);
  private static final long SECOND_MILLIS = 1_000;

  /** The work that precedes each write. */
  interface Job {
    void run() throws InterruptedException;
  }

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final KeelsonClient client;
  private final HttpRequest.Builder ledger;
  private final String name;
  private final boolean fencing;
  private final Job job;

  Worker(KeelsonClient client, HttpRequest.Builder ledger, String name, boolean fencing, Job job) {
    this.client = client;
    this.ledger = ledger;
    this.name = name;
    this.fencing = fencing;
    this.job = job;
  }

  /** Campaigns and leads, until the thread is interrupted or the client is closed. */
  @Override
  public void run() {
    try {
      while (true) {
        campaign();
        Thread.sleep(SECOND_MILLIS);
      }
    } catch (InterruptedException | ClientClosedException e) {
      say("stopped");
    }
  }

  private void campaign() throws InterruptedException {
    say("is campaigning");
    var election = new Election(client, "ledger/leader");
    try (var session = client.leases().keep(SESSION_TTL);
        var leadership = election.campaign(session, Bytes.of(name))) {
      say("is the leader");
      lead(leadership);
      say("is no longer the leader");
    } catch (ClientClosedException e) {
      throw e;
    } catch (KeelsonException e) {
      say("failed to campaign: " + e.getMessage());
    }
  }

  private void lead(Leadership leadership) throws InterruptedException {
    while (leadership.isLeading()) {
      job.run();
      // Another worker may lead by now. A second check would only make that less likely.
      try {
        if (write(leadership.ownership().token()) == Ledger.REJECTED) {
          say("was rejected by the ledger");
          return;
        }
      } catch (IOException e) {
        say("failed to reach the ledger: " + e);
      }
    }
  }

  private int write(long token) throws IOException, InterruptedException {
    var request = ledger.copy().header("Writer", name);
    if (fencing) {
      request.header("Token", Long.toString(token));
    }
    request.POST(BodyPublishers.noBody());
    return http.send(request.build(), BodyHandlers.discarding()).statusCode();
  }

  private void say(String message) {
    System.out.println(name + " " + message);
  }

  /**
   * Reads the environment variables {@code KEELSON_ENDPOINTS} (comma-separated), {@code
   * LEDGER_URL}, {@code NAME} and {@code FENCING} ({@code on} or {@code off}).
   */
  public static void main(String[] arguments) {
    String[] endpoints = setting("KEELSON_ENDPOINTS", ".+").split(",", -1);
    URI url = URI.create(setting("LEDGER_URL", "https?://.+"));
    var ledger = HttpRequest.newBuilder(url).timeout(WRITE_TIMEOUT);
    String name = setting("NAME", "[\\w.-]+");
    boolean fencing = setting("FENCING", "on|off").equals("on");

    Thread main = Thread.currentThread();
    Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(main)));
    try (var client = KeelsonClient.builder().endpoints(endpoints).build()) {
      new Worker(client, ledger, name, fencing, () -> Thread.sleep(SECOND_MILLIS)).run();
    }
  }

  private static String setting(String variable, String pattern) {
    String value = System.getenv().getOrDefault(variable, "");
    if (!value.matches(pattern)) {
      throw new IllegalArgumentException(
          "%s must match %s, but is \"%s\"".formatted(variable, pattern, value));
    }
    return value;
  }

  /** Gives the worker a second to resign, so that the next one need not wait for the TTL. */
  private static void stop(Thread worker) {
    worker.interrupt();
    try {
      worker.join(SECOND_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
