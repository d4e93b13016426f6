package dev.keelson.cli.migrate;

import dev.keelson.api.migration.MigrationState;
import dev.keelson.api.migration.MigrationState.Role;
import dev.keelson.cli.ctl.PortProbe;
import dev.keelson.cli.migrate.CutOverRecord.Stage;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Handles a migration whose cut-over has begun or is complete. The old cluster may be gone. */
record Resumption(
    Cluster source, Addresses addresses, Cluster target, Consumer<News> report, Timing timing) {
  /** No cluster may be serving, so an election must not make the command fail. */
  private static final Duration RETRY_TIME = Duration.ofSeconds(30);

  private Retries retries() {
    var retries = new Retries(report, timing);
    retries.limitTo(RETRY_TIME);
    return retries;
  }

  /** Why the new cluster does not respond, as before it is restored; empty if it does. */
  Optional<String> unreachable(Path file) throws InterruptedException, MigrationException {
    boolean isPending = CutOverRecord.read(file).filter(CutOverRecord::awaitsPromotion).isPresent();
    try {
      long _ = isPending ? retries().get(() -> Calls.revision(target)) : Calls.revision(target);
      return Optional.empty();
    } catch (CallFailedException e) {
      if (isPending) {
        throw new MigrationException(
            "a cut-over is in progress (see %s), but the new cluster does not respond: %s"
                .formatted(file, e.reason()));
      }
      return Optional.of(e.orThrowIfDenied().reason());
    }
  }

  /**
   * Returns false if the migration must follow the old cluster first.
   *
   * @param cutOver empty if the operator only asks to follow
   */
  boolean completes(Path file, Optional<CutOver.Options> cutOver)
      throws InterruptedException, MigrationException {
    long targetId = retries().get(() -> Calls.await(Calls.header(target)).getClusterId());
    var state = retries().get(() -> Standby.stateOf(target));
    var role = state.map(MigrationState::getRole);
    if (role.equals(Optional.of(Role.PROMOTED))) {
      reportComplete(state.get().getSourceClusterId(), state.get().getLastRevision(), targetId);
      return true;
    }
    var found = CutOverRecord.read(file, targetId);
    if (found.isEmpty()) {
      return false;
    }
    var record = found.get();
    long revision = retries().get(() -> Calls.revision(target));
    // Members that were restored again can have the ID of the cluster in the record.
    if (role.equals(Optional.of(Role.NONE))
        || revision < record.revision()
        || (role.isPresent() && record.stage() == Stage.DONE)) {
      CutOverRecord.delete(file);
      return false;
    }
    if (record.stage() == Stage.DONE) {
      reportComplete(record.members().clusterId(), record.revision(), targetId);
      return true;
    }
    if (!canFinish(record, file, revision)) {
      return false;
    }
    if (cutOver.isEmpty()) {
      throw new MigrationException(
          "a cut-over is in progress: add --cut-over to finish it. To abandon it, delete "
              + file
              + ", start the old cluster if it is stopped, and run "
              + source.disarmCommand());
    }
    try (var kept =
        retries().get(() -> new Target(source, target, timing, new Retries(report, timing)))) {
      var _ = retries().get(kept::keepLeases);
      new CutOver(source, addresses, cutOver.get(), report, timing).resume(kept, record);
    }
    return true;
  }

  /** Cancels the recorded cut-over if it cannot be finished, and fails if that is unknown. */
  private boolean canFinish(CutOverRecord record, Path file, long targetRevision)
      throws InterruptedException, MigrationException {
    var members = record.members();
    boolean mayRun =
        members.found().isEmpty() || members.state(addresses) == OldMembers.State.RUNNING;
    if (record.stage() == Stage.STOPPING && !mayRun) {
      return true;
    }
    if (record.stage() == Stage.STOPPING && members.lacksQuorum(addresses)) {
      requireNoLaterWrites(record, file);
      return true;
    }
    if (record.stage() == Stage.COPIED && !mayRun) {
      throw new MigrationException(
          ("the old cluster was stopped while migrate was not running, so migrate cannot check that"
                  + " it accepted no write after revision %d. If nobody has disarmed its alarm, add"
                  + " --old-cluster-stopped. Otherwise, start it again and run the same command")
              .formatted(record.revision()));
    }
    try {
      var header = retries().get(() -> Calls.await(Calls.header(source)));
      requireSource(members.clusterId(), header.getClusterId());
      boolean isHalted = retries().get(() -> Halt.isOn(source));
      if (record.awaitsPromotion()
          && isHalted
          && header.getRevision() == record.revision()
          && targetRevision == record.revision()) {
        return true;
      }
      CutOver.resumeWrites(source, file, isHalted, report);
      return false;
    } catch (CallFailedException e) {
      throw new MigrationException(
          ("a cut-over is in progress, but the old cluster does not respond: %s. Start its members"
                  + " again, or stop all of them, and run the same command")
              .formatted(e.reason()));
    }
  }

  /** The stop command has stopped only some members. The others cannot confirm the alarm. */
  private void requireNoLaterWrites(CutOverRecord record, Path file) throws MigrationException {
    for (var member : record.members().found()) {
      String url = member.clientUrl();
      var known =
          addresses.probe(url) == PortProbe.OPEN
              ? addresses.revisionAt(url, record.members().clusterId())
              : OptionalLong.of(0);
      if (known.isEmpty()) {
        report.accept(
            News.warning(
                ("the old member at %s does not report its revision, so later writes there"
                        + " cannot be ruled out")
                    .formatted(url)));
      }
      long revision = known.orElse(0);
      if (revision > record.revision()) {
        CutOverRecord.delete(file);
        throw new MigrationException(
            ("the old member at %s has revision %d, but only %d was copied. Start the other"
                    + " old members, and run the same command")
                .formatted(url, revision, record.revision()));
      }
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
          ("the cut-over was from cluster %x, but --endpoints names cluster %x. Correct it, or"
                  + " restore the new members from a new snapshot")
              .formatted(recorded, found));
    }
  }

  /** Promotes the target on the operator's word that the old cluster is stopped. */
  void force(Path file, ProgressRecord progress, List<String> ignored)
      throws InterruptedException, MigrationException {
    long targetId = retries().get(() -> Calls.await(Calls.header(target)).getClusterId());
    var state = retries().get(() -> Standby.stateOf(target));
    if (state.isPresent() && state.get().getRole() == Role.PROMOTED) {
      reportComplete(state.get().getSourceClusterId(), state.get().getLastRevision(), targetId);
      return;
    }
    if (state.isPresent() && state.get().getRole() == Role.NONE) {
      throw new MigrationException(
          "the new cluster is not the standby of a migration, so it cannot be promoted");
    }
    var record = CutOverRecord.read(file, targetId);
    var recorded =
        record.stream()
            .flatMap(one -> one.members().found().stream())
            .map(OldMembers.Found::clientUrl);
    for (String url : Stream.concat(addresses.endpoints().stream(), recorded).toList()) {
      if (addresses.probe(url) == PortProbe.OPEN && addresses.memberAt(url, targetId).isEmpty()) {
        throw new MigrationException(
            "--old-cluster-stopped is set, but a process still listens at " + url);
      }
    }
    requireStopped(retries().get(() -> progress.read(target)), targetId, ignored);
    long last = retries().get(() -> Calls.revision(target));
    try (var kept =
        retries().get(() -> new Target(source, target, timing, new Retries(report, timing)))) {
      var _ = retries().get(kept::keepLeases);
      kept.promote(last, true);
    }
    CutOverRecord.delete(file);
    report.accept(
        News.warning(
            ("any writes of the old cluster after revision %d are lost. If it had any, restart the"
                 + " clients, because their revisions will be used again. Users, passwords, roles"
                 + " and quotas were not compared: repeat any changes made since the snapshot")
                .formatted(last)));
    report.accept(
        new News(
            News.Event.CUT_OVER,
            "switch clients to the new cluster: it accepts writes after revision " + last,
            Map.of("revision", last)));
  }

  /** Probes every member that the old cluster had, whichever endpoints the operator has named. */
  private void requireStopped(MigrationState old, long targetId, List<String> ignored)
      throws InterruptedException, MigrationException {
    var members = old.getProgress();
    if (members.getPeerUrlsCount() == 0) {
      report.accept(
          News.warning(
              "the old cluster's members are not recorded, so only --endpoints were checked"));
    }
    var urls = new LinkedHashSet<>(members.getClientUrlsList());
    urls.addAll(members.getPeerUrlsList());
    ignored.forEach(urls::remove);
    retries()
        .get(() -> Calls.members(target))
        .forEach(member -> member.getPeerURLsList().forEach(urls::remove));
    for (String url : urls) {
      var state = addresses.probe(url);
      if (state == PortProbe.UNKNOWN) {
        report.accept(
            News.warning("cannot reach %s to check that its old member is stopped".formatted(url)));
      } else if (state == PortProbe.OPEN
          && (members.getPeerUrlsList().contains(url)
              || (!addresses.isOtherCluster(url, old.getSourceClusterId())
                  && addresses.memberAt(url, targetId).isEmpty()))) {
        throw new MigrationException(
            ("--old-cluster-stopped is set, but a process still listens at %s, the address of an"
                 + " old member. Stop all old members, or add the running ones to --endpoints and"
                 + " cut over without that flag. If it is another program, add --ignore-urls=%1$s")
                .formatted(url));
      }
    }
  }

  /** Makes a standby an ordinary cluster, which takes over no address. */
  void release() throws InterruptedException, MigrationException {
    var state =
        Standby.stateOf(target)
            .filter(one -> one.getRole() == Role.STANDBY)
            .orElseThrow(
                () -> new MigrationException("the cluster in the argument is not a standby"));
    long last = Calls.revision(target);
    Standby.setState(target, state.toBuilder().setRole(Role.NONE).setLastRevision(last).build());
    report.accept(
        new News(
            News.Event.DONE,
            "the cluster is no longer a standby, and accepts writes after revision " + last,
            Map.of("revision", last)));
  }
}
