package dev.keelson.cli.migrate;

import dev.keelson.api.etcdserverpb.Member;
import dev.keelson.api.migration.GetStateRequest;
import dev.keelson.api.migration.MigrationGrpc;
import dev.keelson.api.migration.MigrationProgress;
import dev.keelson.api.migration.MigrationState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;

/**
 * Records the old cluster's members and the lag in the standby, where they survive the loss of this
 * machine. etcd and release 0.2.0 cannot store them, so the members are also written to a file.
 */
final class ProgressRecord {
  private final Path file;
  private List<String> written = List.of();
  private boolean mutualTls;

  ProgressRecord(Path snapshot) {
    this.file = Path.of(snapshot + ".members");
  }

  /**
   * A forced cut-over can no longer ask the old cluster whether it requires client certificates.
   */
  void setMutualTls(boolean required) {
    mutualTls = required;
  }

  void update(long sourceId, List<Member> members, Target target, long lagSeconds)
      throws InterruptedException {
    var progress = MigrationProgress.newBuilder().setLagSeconds(lagSeconds).setMutualTls(mutualTls);
    members.forEach(
        member ->
            progress
                .addAllClientUrls(member.getClientURLsList())
                .addAllPeerUrls(member.getPeerURLsList()));
    write(
        List.of(
            Long.toHexString(sourceId),
            String.join(",", progress.getClientUrlsList()),
            String.join(",", progress.getPeerUrlsList())));
    try {
      if (target.isStandby()) {
        Standby.setState(
            target.writes(),
            MigrationState.newBuilder()
                .setRole(MigrationState.Role.STANDBY)
                .setSourceClusterId(sourceId)
                .setLastRevision(-1)
                .setProgress(progress)
                .build());
      }
    } catch (CallFailedException e) {
      // Release 0.2.0 rejects every report. After an outage, the next one follows soon.
    }
  }

  private void write(List<String> lines) {
    try {
      if (!lines.equals(written)) {
        Files.move(
            Files.write(Path.of(file + ".new"), lines), file, StandardCopyOption.ATOMIC_MOVE);
        written = lines;
      }
    } catch (IOException e) {
      // The directory may be read-only. A forced cut-over warns if it finds no members.
    }
  }

  /** The source's ID and members; without members if they were never recorded. */
  MigrationState read(Cluster target) throws InterruptedException {
    var state = MigrationState.newBuilder();
    if (Standby.stateOf(target).isPresent()) {
      var response =
          Calls.await(
              target.read(MigrationGrpc.getGetStateMethod(), GetStateRequest.getDefaultInstance()));
      state.mergeFrom(response.getState()).setProgress(response.getProgress());
    }
    try {
      var lines = Files.readAllLines(file);
      long sourceId = Long.parseUnsignedLong(lines.get(0), 16);
      if (state.getSourceClusterId() == 0 || state.getSourceClusterId() == sourceId) {
        state
            .setSourceClusterId(sourceId)
            .getProgressBuilder()
            .addAllClientUrls(List.of(lines.get(1).strip().split(",", -1)))
            .addAllPeerUrls(List.of(lines.get(2).strip().split(",", -1)));
      }
    } catch (IOException | NumberFormatException | IndexOutOfBoundsException e) {
      // The command ran on another machine, or was of an earlier release.
    }
    return state.build();
  }
}
