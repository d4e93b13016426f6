package dev.keelson.server.state.apply;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.keelson.api.command.ClusterVersionRecord;
import dev.keelson.api.command.Command;
import dev.keelson.api.command.StateClaim;
import dev.keelson.api.command.VersionChange;
import dev.keelson.raft.Bytes;
import dev.keelson.server.cluster.version.ClusterVersion;
import dev.keelson.server.cluster.version.Features;
import dev.keelson.storage.mvcc.MvccStore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The version that the cluster speaks, as of the last applied entry. Kept in the store, but not
 * compared between members: older ones pass over its changes. The apply thread changes it, any
 * thread reads.
 */
public final class VersionRegister {
  private static final Logger log = LoggerFactory.getLogger(VersionRegister.class);
  static final String NOTE = "cluster-version";

  private volatile ClusterVersion current;

  private VersionRegister(ClusterVersion current) {
    this.current = current;
  }

  public static VersionRegister load(MvccStore store) {
    return new VersionRegister(read(store));
  }

  /** For the log: members of earlier versions read a claim about nothing, and pass over it. */
  public static Command.Builder command(VersionChange change) {
    return Command.newBuilder()
        .setStateClaim(StateClaim.getDefaultInstance())
        .setVersionChange(change);
  }

  public ClusterVersion current() {
    return current;
  }

  /** Loads the version of a newly installed snapshot. */
  void reload(MvccStore store) {
    current = read(store);
  }

  /**
   * @param index of the change's entry
   */
  ApplyResult apply(MvccStore store, VersionChange change, long index, long revision) {
    var before = current;
    if (change.hasDowngradeTo()) {
      var refusal = before.refusal(change.getDowngradeTo());
      if (refusal.isPresent()) {
        return new ApplyResult.Refused(refusal.get());
      }
    }
    become(store, before.after(change, index));
    return new ApplyResult.VersionDone(revision, current);
  }

  /** One member is left of the cluster: it decides anew, and a downgrade is given up. */
  void recovered(MvccStore store) {
    become(store, current.afterRecovery());
  }

  /** Records the command's feature level. Members that lack it are rejected from now on. */
  void recordUse(MvccStore store, Command command) {
    if (command.getFeatureLevel() > 0) {
      become(store, current.afterUseOf(command.getFeatureLevel()));
    }
  }

  private void become(MvccStore store, ClusterVersion next) {
    if (next.equals(current)) {
      return;
    }
    if (next.minor() != current.minor() && next.isDecided()) {
      log.info("cluster version set to {}", ClusterVersion.text(next.minor()));
    }
    if (next.isDowngrading() && !current.isDowngrading()) {
      log.info("a downgrade to {} is in progress", ClusterVersion.text(next.target()));
    }
    logChange(current.features(), next.features());
    current = next;
    var record =
        ClusterVersionRecord.newBuilder()
            .setMinor(next.minor())
            .setTarget(next.target())
            .setDowngrade(next.downgrade())
            .setCapabilities(next.features().agreed())
            .setUsedFeatureLevel(next.features().usedLevel())
            .build();
    store.putNote(NOTE, Bytes.wrap(record.toByteArray()));
  }

  private static void logChange(Features before, Features next) {
    if (!next.agreed().equals(before.agreed())) {
      log.info(
          "feature level set to {} maxCommandBytes={}",
          next.agreed().getFeatureLevel(),
          Features.maxCommandBytes(next.agreed()));
    }
    if (next.usedLevel() > before.usedLevel()) {
      log.info(
          "feature level {} is in use: enable a downgrade before you start an older release",
          next.usedLevel());
    }
  }

  private static ClusterVersion read(MvccStore store) {
    return store.getNote(NOTE).map(VersionRegister::decode).orElse(ClusterVersion.UNDECIDED);
  }

  private static ClusterVersion decode(Bytes bytes) {
    try {
      var record = ClusterVersionRecord.parseFrom(bytes.toArray());
      var features = new Features(record.getCapabilities(), record.getUsedFeatureLevel());
      return new ClusterVersion(
          record.getMinor(), record.getTarget(), record.getDowngrade(), features);
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("failed to parse the stored cluster version", e);
    }
  }
}
