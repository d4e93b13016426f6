package dev.keelson.cli.migrate;

import dev.keelson.api.migration.MigrationState;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Consumer;

/**
 * Recognizes a migration that is complete. Clients may use the target from then on, so it must
 * never be halted again, and none of its leases may be revoked.
 */
public final class EarlierCutOver {
  private final Cluster source;
  private final Cluster target;

  public EarlierCutOver(Cluster source, Cluster target) {
    this.source = source;
    this.target = target;
  }

  /**
   * Whether the source takes no more writes, and the target takes writes and has all revisions.
   *
   * @param recorded the last revision of a cut-over that left the source without an alarm
   */
  public boolean isComplete(OptionalLong recorded) throws InterruptedException {
    boolean halted = Halt.isOn(source);
    if (!halted && recorded.isEmpty()) {
      return false;
    }
    long last = Calls.revision(source); // after the alarm, so that it is final
    return (halted || recorded.equals(OptionalLong.of(last)))
        && Calls.revision(target) >= last
        && !Halt.isOn(target)
        && !Standby.hasRole(target, MigrationState.Role.STANDBY);
  }

  /** Compares both clusters at the last revision of the source, and reports the result. */
  public void confirm(Consumer<News> report, Timing timing)
      throws InterruptedException, MigrationException {
    long last = Calls.revision(source);
    if (!Calls.hasRevision(target, last)) {
      throw new MigrationException(
          ("the old cluster was cut over at revision %d, which the new cluster has compacted: the"
                  + " clusters cannot be compared, and nothing was changed")
              .formatted(last));
    }
    LastRevisions.requireEqual(source, target, last);
    long keys = new Comparison(source, target, last).run();
    if (Calls.revision(target) == last) {
      // The cut-over may have been killed before it copied the leases that have no keys.
      var leases = new LeaseCare(source, target, timing, new Retries(report, timing));
      var _ = leases.begin();
      var _ = leases.grantMissing();
    }
    report.accept(
        new News(
            News.Event.DONE,
            "the cut-over is complete: both clusters have the same %d keys at revision %d"
                .formatted(keys, last),
            Map.of("revision", last, "keys", keys)));
  }
}
