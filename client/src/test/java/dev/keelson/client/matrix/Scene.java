package dev.keelson.client.matrix;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.keelson.client.AccessDeniedException;
import dev.keelson.client.Background;
import dev.keelson.client.Get;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.KeelsonException;
import dev.keelson.client.KeyValue;
import dev.keelson.client.OwnershipLostException;
import dev.keelson.client.Txn;
import dev.keelson.client.recipe.Ownership;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.awaitility.core.ThrowingRunnable;

/** What the subjects of one run of the fault matrix share. */
public final class Scene {
  public final Fault fault;

  /** The client of the recipes. */
  public final KeelsonClient service;

  /** A client that the fault does not affect. */
  public final KeelsonClient admin;

  /** The endpoint of that client. */
  public final String adminEndpoint;

  /** Only a lease that the fault is meant to end is short. */
  public final Duration ttl;

  private final List<FutureTask<Boolean>> refused = new ArrayList<>();
  private final List<Thread> waiting = new CopyOnWriteArrayList<>();

  Scene(Fault fault, KeelsonClient service, KeelsonClient admin, String adminEndpoint) {
    this.fault = fault;
    this.service = service;
    this.admin = admin;
    this.adminEndpoint = adminEndpoint;
    this.ttl = ofSeconds(fault == Fault.OUTAGE ? 5 : 300);
  }

  /** Starts a call, and returns when it waits for a change in the store. */
  public <T> Waiter<T> waiter(Callable<T> call) {
    var task = new FutureTask<>(() -> callUntilAccepted(call));
    Thread thread = Background.start(task);
    waiting.add(thread);
    eventually(
        () ->
            assertThat(thread.getStackTrace())
                .anyMatch(frame -> frame.getMethodName().equals("awaitWakeUp")));
    return new Waiter<>(task);
  }

  /** A wait that is refused throws, and an application then starts it again. */
  private <T> T callUntilAccepted(Callable<T> call) throws Exception {
    while (true) {
      try {
        return call.call();
      } catch (AccessDeniedException e) {
        if (!fault.refusesCalls()) {
          throw e;
        }
      }
    }
  }

  /** Runs the action while the store refuses calls, if the fault is of that kind. */
  public void whileRefused(Subject.Action action) {
    refused.add(
        new FutureTask<>(
            () -> {
              action.run();
              return true;
            }));
  }

  void runRefused() throws Exception {
    refused.forEach(Background::start);
    for (var action : refused) {
      action.get();
    }
  }

  /** Asks only the store, unlike the guard of the ownership. */
  public boolean isStored(Ownership owner) {
    return admin.kv().run(Txn.when(owner.key()).createRevisionIs(owner.token())).succeeded();
  }

  void interruptWaiters() throws InterruptedException {
    waiting.forEach(Thread::interrupt);
    for (Thread thread : waiting) {
      thread.join();
    }
  }

  public List<KeyValue> stored(String prefix) {
    return admin.kv().run(Get.prefix(prefix)).keyValues();
  }

  public static void eventually(ThrowingRunnable assertion) {
    await()
        .atMost(ofSeconds(90))
        .pollDelay(Duration.ZERO)
        .pollInterval(ofMillis(20))
        .pollInSameThread()
        .ignoreExceptionsInstanceOf(KeelsonException.class)
        .untilAsserted(assertion);
  }

  /** A call on another thread. */
  public final class Waiter<T> {
    private final FutureTask<T> task;

    private Waiter(FutureTask<T> task) {
      this.task = task;
    }

    public boolean isDone() {
      return task.isDone();
    }

    /** Empty if the call was interrupted, or has reported a loss that the fault explains. */
    public Optional<T> result() throws InterruptedException {
      eventually(() -> assertThat(task).isDone());
      try {
        T result = task.get();
        assertThat(fault).as("the call has ignored an interrupt").isNotEqualTo(Fault.INTERRUPT);
        return Optional.of(result);
      } catch (ExecutionException e) {
        boolean explained =
            fault == Fault.INTERRUPT
                ? e.getCause() instanceof InterruptedException
                : fault.endsOwnership() && e.getCause() instanceof OwnershipLostException;
        if (!explained) {
          throw new AssertionError("the call has failed", e);
        }
        return Optional.empty();
      }
    }
  }
}
