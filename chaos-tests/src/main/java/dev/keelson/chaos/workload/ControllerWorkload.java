package dev.keelson.chaos.workload;

import static dev.keelson.chaos.checkers.ControllerChecker.CONTROLLER;
import static dev.keelson.chaos.checkers.ControllerChecker.DESIRED;
import static dev.keelson.chaos.checkers.ControllerChecker.LOCK;
import static dev.keelson.chaos.checkers.ControllerChecker.SELECTOR;
import static dev.keelson.chaos.checkers.ControllerChecker.output;

import dev.keelson.chaos.checkers.Checker;
import dev.keelson.chaos.checkers.ControllerChecker;
import dev.keelson.chaos.history.KeyRange;
import dev.keelson.chaos.history.KeyVersion;
import dev.keelson.chaos.history.Request;
import dev.keelson.chaos.history.Response;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.Txn;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Clients change a desired state, and three instances of a service reconcile it. The instances also
 * compete for a lock and a leadership. A client changes its key again only after the last change
 * was reconciled, and there is no resync, so nothing hides a change that was missed during a fault.
 */
public final class ControllerWorkload implements Workload {
  private static final int INSTANCES = 3;

  private final Writer writer;

  /** How the services write. Tests replace it to plant bugs. */
  @FunctionalInterface
  public interface Writer {
    void write(Txn transaction, Consumer<Txn> fenced, KeelsonClient client);
  }

  public ControllerWorkload() {
    this((transaction, fenced, _) -> fenced.accept(transaction));
  }

  public ControllerWorkload(Writer writer) {
    this.writer = writer;
  }

  @Override
  public String name() {
    return "controller";
  }

  @Override
  public boolean needsNetwork() {
    return true;
  }

  @Override
  public Services startServices(Cluster cluster, long seed) {
    List<ServiceInstance> instances =
        IntStream.range(0, INSTANCES)
            .mapToObj(i -> new ServiceInstance(cluster, seed * INSTANCES + i, writer))
            .toList();
    return () -> instances.forEach(ServiceInstance::close);
  }

  @Override
  public void step(Session session) {
    String name = "app" + session.number();
    KeyRange desired = KeyRange.single(DESIRED + name);
    if (isReconciled(session, desired, KeyRange.single(output(CONTROLLER) + name))) {
      session.call(
          session.random().nextInt(5) == 0
              ? new Request.Delete(desired, false)
              : Request.Put.of(desired.from(), session.value()));
    }
  }

  private static boolean isReconciled(Session session, KeyRange desired, KeyRange actual) {
    return read(session, desired)
        .flatMap(
            wanted -> read(session, actual).map(is -> ControllerChecker.unreconciled(wanted, is)))
        .filter(List::isEmpty)
        .isPresent();
  }

  /** After the faults, each recipe must also write again. */
  @Override
  public boolean isSettled(Session session) {
    return isReconciled(session, KeyRange.prefix(DESIRED), KeyRange.prefix(output(CONTROLLER)))
        && keepsWriting(session, LOCK)
        && keepsWriting(session, SELECTOR);
  }

  private static boolean keepsWriting(Session session, String recipe) {
    KeyRange keys = KeyRange.prefix(output(recipe));
    var before = read(session, keys);
    session.rest(ServiceInstance.BETWEEN_WRITES.multipliedBy(4));
    var after = read(session, keys);
    return before.isPresent() && after.isPresent() && !before.equals(after);
  }

  private static Optional<List<KeyVersion>> read(Session session, KeyRange keys) {
    return session.read(Request.Range.of(keys)).map(Response.Range::versions);
  }

  @Override
  public List<Checker> checkers() {
    return List.of(new ControllerChecker());
  }
}
