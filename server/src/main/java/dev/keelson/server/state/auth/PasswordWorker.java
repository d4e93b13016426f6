package dev.keelson.server.state.auth;

import dev.keelson.machine.work.Round;
import dev.keelson.machine.work.Worker;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The worker that computes password hashes ("keelson-password"), one at a time: an attacker who
 * guesses passwords must not take the whole machine. The queue needs no bound of its own. Each
 * place in it belongs to a call, which the client port admits within a bound ({@code
 * CallBudget.maxCalls}), and is removed with that call. Thread-safe.
 */
public final class PasswordWorker implements AutoCloseable {
  private final Passwords passwords;
  private final Consumer<Throwable> failed;
  private final Worker worker;

  /**
   * The computations, oldest first; the present one stays until it is done. Guarded by itself; the
   * lock is not held during a computation.
   */
  private final Map<Object, Job<?>> jobs = new LinkedHashMap<>();

  /**
   * Whether the worker was started. It starts with the first password, which most members never
   * get. Guarded by {@link #jobs}.
   */
  private boolean started;

  /**
   * Starts without work, and without a thread.
   *
   * @param failed is called with the cause if the worker fails
   */
  public PasswordWorker(Passwords passwords, Consumer<Throwable> failed, Worker worker) {
    this.passwords = passwords;
    this.failed = failed;
    this.worker = worker;
  }

  /**
   * A login's user and password.
   *
   * @param hash the user's at the moment; empty if there is no such user
   */
  public record Claim(String user, String password, String hash) {
    /** Leaves out the password and its hash, as logs may contain this text. */
    @Override
    public String toString() {
      return "Claim[" + user + "]";
    }
  }

  /** A caller's place in the queue. */
  @FunctionalInterface
  public interface Place {
    /** Gives up the place; has no effect once the answer was given. */
    void leave();
  }

  /**
   * Checks a password. One computation answers all callers with equal claims.
   *
   * @param answered is called on the worker's thread, unless the worker is closed before
   */
  public Place check(Claim claim, Consumer<Boolean> answered) {
    return join(claim, hashes -> hashes.matches(claim.password(), claim.hash()), answered);
  }

  /**
   * Computes a hash with a new salt.
   *
   * @param answered is called on the worker's thread, unless the worker is closed before
   */
  public Place hash(String password, Consumer<String> answered) {
    return join(new Object(), hashes -> hashes.hash(password), answered);
  }

  private <T> Place join(Object question, Function<Passwords, T> work, Consumer<T> answered) {
    var waiter = new Waiter<>(answered);
    Job<T> job;
    boolean wasStarted;
    synchronized (jobs) {
      wasStarted = started;
      if (!started) {
        worker.start(new Rounds()); // if that fails, so does this call, and the next tries again
        started = true;
      }
      @SuppressWarnings("unchecked") // equal keys have answers of one type
      var known = (Job<T>) jobs.computeIfAbsent(question, unused -> new Job<>(question, work));
      job = known;
      job.waiting.add(waiter);
    }
    if (wasStarted) {
      worker.wake();
    }
    return () -> leave(job, waiter);
  }

  private <T> void leave(Job<T> job, Waiter<T> waiter) {
    synchronized (jobs) {
      job.waiting.remove(waiter);
      if (job.waiting.isEmpty()) {
        jobs.remove(job.question, job);
      }
    }
  }

  /** The number of computations, the present one included. */
  int size() {
    synchronized (jobs) {
      return jobs.size();
    }
  }

  private Optional<Job<?>> first() {
    synchronized (jobs) {
      return jobs.values().stream().findFirst();
    }
  }

  private <T> void work(Job<T> job) {
    T answer = job.work.apply(passwords);
    List<Waiter<T>> answered;
    synchronized (jobs) {
      jobs.remove(job.question, job);
      answered = new ArrayList<>(job.waiting);
    }
    answered.forEach(waiter -> waiter.answered.accept(answer));
  }

  /** Ends the worker and drops all computations. */
  @Override
  public void close() {
    worker.close();
  }

  /** One computation and its callers. */
  private static final class Job<T> {
    private final Object question;
    private final Function<Passwords, T> work;
    private final Set<Waiter<T>> waiting = new LinkedHashSet<>();

    Job(Object question, Function<Passwords, T> work) {
      this.question = question;
      this.work = work;
    }
  }

  /** One caller of a computation; compared by identity. */
  private static final class Waiter<T> {
    private final Consumer<T> answered;

    Waiter(Consumer<T> answered) {
      this.answered = answered;
    }
  }

  private final class Rounds implements Round {
    /** Runs one computation a round: closing waits for the end of a round. */
    @Override
    public long run() {
      first().ifPresent(PasswordWorker.this::work);
      return WHEN_WOKEN;
    }

    @Override
    public boolean hasWork() {
      return size() > 0;
    }

    @Override
    public void failed(Throwable cause) {
      failed.accept(cause);
    }
  }
}
