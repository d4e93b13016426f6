package dev.keelson.chaos.workload;

import dev.keelson.chaos.history.KeyRange;
import dev.keelson.chaos.history.Outcome;
import dev.keelson.chaos.history.Request;
import dev.keelson.chaos.history.Response;
import dev.keelson.raft.Bytes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;

/**
 * A client that makes one call at a time, and gets a new process number after each indefinite
 * outcome. Half of the clients stay with one member, the others choose one for each call. Used by
 * one thread.
 */
public final class Session implements AutoCloseable {
  /** Longer than the server's own limit of 7 s, so that its answer is recorded. */
  private static final Duration PATIENCE = Duration.ofSeconds(9);

  private static final Duration BETWEEN_CALLS = Duration.ofMillis(3);
  private static final Duration AFTER_A_FAILURE = Duration.ofMillis(100);

  private final Recorder recorder;
  private final Time time;
  private final List<WireClient> clients = new ArrayList<>();
  private final Through through;
  private final Optional<Caller> library;
  private final Random random;
  private final boolean roams;
  private final String name;
  private int process;
  private int member;
  private long counter;

  /** A client that uses no library. */
  public Session(Recorder recorder, Cluster cluster, int number, long seed) {
    this(recorder, cluster, number, seed, Through.WIRE);
  }

  /**
   * @param number unique among the clients of the run
   */
  public Session(Recorder recorder, Cluster cluster, int number, long seed, Through through) {
    this.recorder = recorder;
    time = cluster.time();
    this.through = through;
    library =
        through == Through.WIRE ? Optional.empty() : Optional.of(through.open(cluster.endpoints()));
    for (int at = 0; at < cluster.size(); at++) {
      clients.add(WireClient.to(cluster, at));
    }
    random = new Random(seed);
    roams = number % 2 == 1;
    name = "c" + number;
    member = Math.floorMod(number / 2, cluster.size());
    process = recorder.newProcess();
  }

  public Random random() {
    return random;
  }

  public int number() {
    return Integer.parseInt(name.substring(1));
  }

  /** A word that no other client writes in this run. */
  public String unique() {
    return name + "-" + ++counter;
  }

  public Bytes value() {
    return KeyRange.utf8(unique());
  }

  public Outcome call(Request request) {
    return rested(callWithin(PATIENCE, request));
  }

  /** Cancels the call after the timeout, and returns without a pause. */
  Outcome callWithin(Duration timeout, Request request) {
    if (library.isPresent() && through.makes(request)) {
      // The number of no member, since the library chooses it.
      return record(library.get(), clients.size(), request, timeout);
    }
    if (roams) {
      member = random.nextInt(clients.size());
    }
    return callAt(member, request, timeout);
  }

  /** False for jetcd, whose calls continue after a timeout. */
  boolean cancelsCalls() {
    return through != Through.JETCD;
  }

  public Outcome callAt(int at, Request request) {
    return rested(callAt(at, request, PATIENCE));
  }

  private Outcome callAt(int at, Request request, Duration timeout) {
    Outcome outcome = record(clients.get(at), at, request, timeout);
    if (outcome instanceof Outcome.Indefinite) {
      clients.get(at).reconnect();
    }
    return outcome;
  }

  private Outcome record(Caller caller, int at, Request request, Duration timeout) {
    Outcome outcome = recorder.call(caller, process, at, request, timeout);
    if (outcome instanceof Outcome.Indefinite) {
      process = recorder.newProcess();
    }
    return outcome;
  }

  private Outcome rested(Outcome outcome) {
    // Members share the machine, and need time for more than calls.
    rest(outcome instanceof Outcome.Ok ? BETWEEN_CALLS : AFTER_A_FAILURE);
    return outcome;
  }

  void rest(Duration duration) {
    time.rest(duration);
  }

  /** The answer to a read, if there was one. */
  public Optional<Response.Range> read(Request.Range range) {
    return call(range) instanceof Outcome.Ok(_, _, Response.Range read)
        ? Optional.of(read)
        : Optional.empty();
  }

  /** Grants a lease with a random id; a library may use another one. */
  public OptionalLong lease(long ttlSeconds) {
    long wanted = (random.nextLong() >>> 16) + 1;
    return call(new Request.LeaseGrant(wanted, ttlSeconds))
            instanceof Outcome.Ok(_, _, Response.LeaseGrant granted)
        ? OptionalLong.of(granted.lease())
        : OptionalLong.empty();
  }

  public int members() {
    return clients.size();
  }

  @Override
  public void close() {
    library.ifPresent(Caller::close);
    clients.forEach(WireClient::close);
  }
}
