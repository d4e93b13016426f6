package dev.keelson.cli.migrate;

import dev.keelson.api.migration.MigrationState.Role;
import dev.keelson.cli.ctl.PortProbe;
import dev.keelson.cli.migrate.CutOverRecord.Stage;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;

/** Handles a migration whose cut-over has begun or is complete. The old cluster may be gone. */
record Resumption(
    Cluster source, Addresses addresses, Cluster target, Consumer<News> report, Timing timing) {
  /**
   * Returns false if the migration must follow the old cluster first.
   *
   * @param cutOver empty if the operator only asks to follow
   */
  boolean completes(Path file, Optional<CutOver.Options> cutOver)
      throws InterruptedException, MigrationException {
    long targetId = Calls.await(Calls.header(target)).getClusterId();
    var state = Standby.stateOf(target);
    if (state.isPresent() && state.get().getRole() == Role.PROMOTED) {
      reportComplete(state.get().getSourceClusterId(), state.get().getLastRevision(), targetId);
      return true;
    }
    // Members that were restored again can have the ID of the cluster in the record.
    boolean isRestoredAgain = state.isPresent() && state.get().getRole() == Role.NONE;
    var found = CutOverRecord.read(file, targetId).filter(_ -> !isRestoredAgain);
    if (found.isEmpty() || found.get().stage() == Stage.BEGUN) {
      return false;
    }
    var record = found.get();
    long revision = Calls.revision(target);
    if (revision < record.revision() || hasResumed(record)) {
      CutOverRecord.delete(file);
      return false;
    }
    if (record.stage() == Stage.DONE) {
      reportComplete(record.members().clusterId(), record.revision(), targetId);
      return true;
    }
    if (cutOver.isEmpty()) {
      throw new MigrationException(
          "a cut-over is in progress: add --cut-over to finish it. To abandon it, start the old"
              + " cluster if it is stopped, and run `alarm disarm` there");
    }
    try (var kept = new Target(source, target, timing, new Retries(report, timing))) {
      var _ = kept.keepLeases();
      new CutOver(source, addresses, cutOver.get(), report, timing)
          .finish(kept, record, timing.nanos());
    }
    return true;
  }

  /** Why the new cluster does not respond, as before it is restored; empty if it does. */
  Optional<String> unreachable(Path file) throws InterruptedException, MigrationException {
    try {
      long _ = Calls.revision(target);
      return Optional.empty();
    } catch (CallFailedException e) {
      if (CutOverRecord.read(file).filter(record -> record.stage() == Stage.COPIED).isPresent()) {
        throw new MigrationException(
            "a cut-over is in progress (see %s), but the new cluster does not respond: %s"
                .formatted(file, e.reason()));
      }
      return Optional.of(e.reason());
    }
  }

  /** Whether the old cluster runs, and may have more than the recorded revision. */
  private boolean hasResumed(CutOverRecord record) throws InterruptedException {
    var members = record.members();
    if (members.found().isEmpty() || members.state(addresses) != OldMembers.State.RUNNING) {
      return record.stage() != Stage.DONE && members.found().isEmpty();
    }
    try {
      var header = Calls.await(Calls.header(source));
      return header.getClusterId() == members.clusterId()
          && record.stage() != Stage.DONE
          && (header.getRevision() != record.revision() || !Halt.isOn(source));
    } catch (CallFailedException e) {
      return false; // it has no quorum
    }
  }

  private void reportComplete(long sourceId, long last, long targetId)
      throws InterruptedException, MigrationException {
    var running = OptionalLong.empty();
    if (addresses.endpoints().stream().anyMatch(url -> addresses.probe(url) == PortProbe.OPEN)) {
      try {
        var header = Calls.await(Calls.header(source));
        if (header.getClusterId() != targetId) {
          requireSource(sourceId, header.getClusterId());
          running = OptionalLong.of(header.getRevision());
        }
      } catch (CallFailedException e) {
        report.accept(News.warning("a process still listens at --endpoints: " + e.reason()));
      }
    }
    if (running.isPresent() && running.getAsLong() > last) {
      throw new MigrationException(
          ("the cut-over is complete, but the old cluster has accepted writes since then: its"
                  + " revisions %d to %d are not in the new cluster. Stop the old cluster")
              .formatted(last + 1, running.getAsLong()));
    }
    if (running.isPresent()) {
      report.accept(News.warning("the old cluster is still running: stop it"));
    }
    report.accept(
        new News(
            News.Event.DONE,
            "the cut-over is complete: the new cluster replaced cluster %x at revision %d"
                .formatted(sourceId, last),
            Map.of("revision", last)));
  }

  private static void requireSource(long recorded, long found) throws MigrationException {
    if (recorded != found) {
      throw new MigrationException(
          ("the new cluster has already replaced cluster %x, but --endpoints names cluster %x."
                  + " Restore the new members from a new snapshot")
              .formatted(recorded, found));
    }
  }

  /** Promotes the target on the operator's word that the old cluster is stopped. */
  void force(Path file) throws InterruptedException, MigrationException {
    long targetId = Calls.await(Calls.header(target)).getClusterId();
    var state = Standby.stateOf(target);
    if (state.isPresent() && state.get().getRole() == Role.PROMOTED) {
      reportComplete(state.get().getSourceClusterId(), state.get().getLastRevision(), targetId);
      return;
    }
    for (String url : addresses.endpoints()) {
      boolean isOpen = addresses.probe(url) == PortProbe.OPEN;
      if (isOpen && addresses.isOtherCluster(url, targetId)) {
        throw new MigrationException(
            "--old-cluster-stopped is set, but the old cluster responds at " + url);
      }
    }
    long last = Calls.revision(target);
    boolean isComplete =
        CutOverRecord.read(file, targetId)
            .filter(record -> record.stage() != Stage.BEGUN && record.revision() == last)
            .isPresent();
    try (var kept = new Target(source, target, timing, new Retries(report, timing))) {
      var _ = kept.keepLeases();
      kept.promote(last, !isComplete);
    }
    if (!isComplete) {
      report.accept(
          News.warning(
              ("any writes of the old cluster after revision %d are lost, and their revisions will"
                      + " be used again: restart the clients, so that they drop their caches")
                  .formatted(last)));
    }
    report.accept(
        new News(
            News.Event.CUT_OVER,
            "switch clients to the new cluster: it accepts writes after revision " + last,
            Map.of("revision", last)));
  }
}
