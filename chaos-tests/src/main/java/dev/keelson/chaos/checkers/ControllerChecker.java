package dev.keelson.chaos.checkers;

import dev.keelson.chaos.history.Change;
import dev.keelson.chaos.history.Item;
import dev.keelson.chaos.history.KeyRange;
import dev.keelson.chaos.history.KeyVersion;
import dev.keelson.chaos.history.Response;
import dev.keelson.raft.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.LongStream;

/**
 * Checks the writes of the Java client's controller, lock and leader selector in the store's
 * history. Each value is {@code TOKEN/TEXT}.
 *
 * <ul>
 *   <li>{@code fence-RECIPE}: a write carries the token of the owner at that revision, so that
 *       there are never two writers.
 *   <li>{@code controller-stale}: the controller writes only the value that is desired at that
 *       revision.
 *   <li>{@code controller-converges}: the actual state equals the desired state at the end.
 *   <li>{@code recovery-RECIPE}: the lock and the selector write again after the last fault.
 * </ul>
 */
public final class ControllerChecker implements Checker {
  public static final String DESIRED = "desired/";
  public static final String CONTROLLER = "controller";
  public static final String LOCK = "lock";
  public static final String SELECTOR = "selector";

  private static final String SERVICES = "services/";
  private static final KeyRange OF_SERVICES = KeyRange.prefix(SERVICES);

  /** Returns the name of the recipe's lock or election. */
  public static String queue(String recipe) {
    return SERVICES + recipe + "/queue";
  }

  /** Returns the prefix of the keys that the recipe's owner writes. */
  public static String output(String recipe) {
    return SERVICES + recipe + "/out/";
  }

  static boolean isOfAService(Change change) {
    return OF_SERVICES.contains(change.version().key());
  }

  /** Returns the keys, without their prefixes, whose actual and desired states differ. */
  public static List<String> unreconciled(List<KeyVersion> desired, List<KeyVersion> actual) {
    Map<String, String> left = new TreeMap<>();
    desired.forEach(one -> left.put(nameOf(one, DESIRED), text(one.value())));
    for (KeyVersion one : actual) {
      String name = nameOf(one, output(CONTROLLER));
      if (left.computeIfAbsent(name, _ -> "").equals(payload(one))) {
        left.remove(name);
      }
    }
    return List.copyOf(left.keySet());
  }

  @Override
  public void check(Ledger ledger, Findings findings) {
    List.of(CONTROLLER, LOCK, SELECTOR).forEach(recipe -> checkWrites(recipe, ledger, findings));
    if (ledger.history().moment(Item.Moment.WORK_ENDED).isEmpty()) {
      return;
    }
    long end = ledger.log().last();
    List<String> left =
        unreconciled(
            ledger.states().read(KeyRange.prefix(DESIRED), end),
            ledger.states().read(KeyRange.prefix(output(CONTROLLER)), end));
    if (!left.isEmpty()) {
      findings.violation("controller-converges", "the desired state was not reached for " + left);
    }
  }

  private static void checkWrites(String recipe, Ledger ledger, Findings findings) {
    KeyRange written = KeyRange.prefix(output(recipe));
    List<KeyVersion> writes =
        LongStream.rangeClosed(2, ledger.log().last())
            .boxed()
            .flatMap(revision -> ledger.log().at(revision).stream())
            .filter(change -> change.isPut() && written.contains(change.version().key()))
            .map(Change::version)
            .toList();
    for (KeyVersion write : writes) {
      OptionalLong owner =
          ledger.states().read(KeyRange.prefix(queue(recipe) + "/"), write.modRevision()).stream()
              .mapToLong(KeyVersion::createRevision)
              .min();
      if (owner.isEmpty() || owner.getAsLong() != Values.number(write.value())) {
        String token = owner.isEmpty() ? "none" : Long.toString(owner.getAsLong());
        findings.violation("fence-" + recipe, write + " was written; the owner's token: " + token);
      }
      if (recipe.equals(CONTROLLER)) {
        checkIsDesired(write, ledger, findings);
      }
    }
    long owners = writes.stream().map(write -> Values.number(write.value())).distinct().count();
    findings.checked("writes of the " + recipe, writes.size());
    findings.checked("owners of the " + recipe, owners);
    if (owners < 2) {
      findings.gap("fewer than two owners of the " + recipe + " have written");
    }
    long last = writes.isEmpty() ? 0 : writes.getLast().modRevision();
    if (!recipe.equals(CONTROLLER) && last < revisionWhenHealed(ledger)) {
      findings.violation("recovery-" + recipe, "its last write has the revision " + last);
    }
  }

  /** Returns the highest revision that a client read before the end of the faults. */
  private static long revisionWhenHealed(Ledger ledger) {
    long healed = ledger.history().moment(Item.Moment.HEALED).orElse(Long.MIN_VALUE);
    return ledger.history().operations().stream()
        .filter(operation -> operation.returnNanos() <= healed)
        .mapToLong(operation -> operation.response().map(Response::revision).orElse(0L))
        .max()
        .orElse(0);
  }

  private static void checkIsDesired(KeyVersion write, Ledger ledger, Findings findings) {
    Bytes key = KeyRange.utf8(DESIRED + nameOf(write, output(CONTROLLER)));
    String desired =
        ledger.states().at(key, write.modRevision()).map(one -> text(one.value())).orElse("");
    if (!desired.equals(payload(write))) {
      findings.violation("controller-stale", write + " was written; desired: " + desired);
    }
  }

  private static String nameOf(KeyVersion version, String prefix) {
    return text(version.key()).substring(prefix.length());
  }

  private static String payload(KeyVersion version) {
    String value = text(version.value());
    return value.substring(value.indexOf('/') + 1);
  }

  private static String text(Bytes bytes) {
    return new String(bytes.toArray(), StandardCharsets.UTF_8);
  }
}
