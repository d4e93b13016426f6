package dev.keelson.server.cluster.version;

import dev.keelson.api.command.Capabilities;
import dev.keelson.api.command.VersionChange;
import dev.keelson.api.status.EtcdError;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Collections;
import java.util.Optional;

/**
 * The version that a cluster speaks: the lowest of its members (UP-mixed). Nothing is written to
 * the log or sent to a peer that a member of this version does not know, and no older one takes
 * part. Versions are those of the API that etcd counts: {@code minor} is 7 for 3.7.
 *
 * @param minor 0 until it is decided
 * @param target of the downgrade that is under way; 0 if none is
 * @param downgrade index of the entry that began the last one; 0 if there was none
 * @param features reset by a downgrade, so that older members are admitted again
 */
public record ClusterVersion(int minor, int target, long downgrade, Features features) {
  /** What members speak that do not say so: those of before there was a cluster version. */
  public static final int OLDEST = 6;

  /** What this member speaks; it knows all from {@link #OLDEST} on. */
  public static final int NEWEST = 7;

  public static final ClusterVersion UNDECIDED = new ClusterVersion(0, 0, 0);

  /** Stands for what a member speaks that is away. */
  public static final int AWAY = 0;

  /** A version at the base feature level. */
  public ClusterVersion(int minor, int target, long downgrade) {
    this(minor, target, downgrade, Features.NONE);
  }

  /** As etcd tells versions of clusters. */
  public static String text(int minor) {
    return "3." + minor;
  }

  public boolean isDecided() {
    return minor > 0;
  }

  public boolean isDowngrading() {
    return target > 0;
  }

  /** Whether a member that speaks this version, and older ones, may take part. */
  public boolean admits(int spoken) {
    return spoken >= minor;
  }

  /** Why a member of this build must not open data of the cluster; empty if it may. */
  public Optional<String> refusalOf(Path dataDir) {
    if (features.usedLevel() > FeatureLevel.NEWEST.number()) {
      return Optional.of(
          "%s uses feature level %d, but this build supports up to %d: start the version"
                  .formatted(dataDir, features.usedLevel(), FeatureLevel.NEWEST.number())
              + " that wrote it, or enable a downgrade there first");
    }
    return minor <= NEWEST
        ? Optional.empty()
        : Optional.of(
            "%s has cluster version %s, but this build supports up to %s: start the version"
                    .formatted(dataDir, text(minor), text(NEWEST))
                + " that wrote it, or enable a downgrade there first");
  }

  /** Why a downgrade to this version is refused, as etcd does it; empty if it is not. */
  public Optional<EtcdError> refusal(int wanted) {
    if (!isDecided()) {
      return Optional.of(EtcdError.CLUSTER_VERSION_UNAVAILABLE);
    }
    if (wanted != minor - 1 || wanted < OLDEST) {
      return Optional.of(EtcdError.INVALID_DOWNGRADE_TARGET_VERSION);
    }
    return isDowngrading() ? Optional.of(EtcdError.DOWNGRADE_IN_PROCESS) : Optional.empty();
  }

  /**
   * What is to change, now that the other members speak these. While one is {@link #AWAY}, nothing:
   * it may come back as an older one, or has not read yet that older ones may come.
   */
  public Optional<VersionChange> next(Collection<Integer> others) {
    return change(others).map(change -> change.setKnownDowngrade(downgrade).build());
  }

  /** As {@link #next(Collection)}, and also records the result of {@link #usable} if it is new. */
  public Optional<VersionChange> next(Collection<Integer> others, Capabilities usable) {
    var change = next(others);
    return usable.equals(features.agreed())
        ? change
        : Optional.of(
            change
                .map(VersionChange::toBuilder)
                .orElseGet(VersionChange::newBuilder)
                .setKnownDowngrade(downgrade)
                .setCapabilities(usable)
                .build());
  }

  /**
   * What a member may rely on when it proposes a command.
   *
   * @param others the capabilities of every other member; empty for one that is not connected
   */
  public Capabilities usable(Capabilities own, Collection<Optional<Capabilities>> others) {
    return isDowngrading() ? Features.BASE : features.common(own, others);
  }

  /** This version after a command of this feature level was applied. */
  public ClusterVersion afterUseOf(int level) {
    return level > features.usedLevel() ? with(new Features(features.agreed(), level)) : this;
  }

  /** This version after all other members were removed: it is decided again. */
  public ClusterVersion afterRecovery() {
    return UNDECIDED.with(features);
  }

  private ClusterVersion with(Features next) {
    return new ClusterVersion(minor, target, downgrade, isDowngrading() ? Features.NONE : next);
  }

  private Optional<VersionChange.Builder> change(Collection<Integer> others) {
    if (others.contains(AWAY)) {
      return Optional.empty();
    }
    if (isDowngrading()) {
      if (minor > target) {
        return Optional.of(speak(target));
      }
      boolean isDone = !others.isEmpty() && Collections.max(others) <= target;
      return isDone
          ? Optional.of(VersionChange.newBuilder().setEndDowngrade(true))
          : Optional.empty();
    }
    int lowest = others.isEmpty() ? NEWEST : Math.min(NEWEST, Collections.min(others));
    return lowest > minor ? Optional.of(speak(lowest)) : Optional.empty();
  }

  private static VersionChange.Builder speak(int minor) {
    return VersionChange.newBuilder().setSpeak(minor);
  }

  /**
   * This version after a change, which was proposed for an earlier one and may not fit any more.
   *
   * @param index of its entry
   */
  public ClusterVersion after(VersionChange change, long index) {
    if (change.hasKnownDowngrade() && change.getKnownDowngrade() < downgrade) {
      // Its proposer asked the members before they were told to go back.
      return this;
    }
    var agreed = change.hasCapabilities() ? change.getCapabilities() : features.agreed();
    return versionAfter(change, index).with(new Features(agreed, features.usedLevel()));
  }

  private ClusterVersion versionAfter(VersionChange change, long index) {
    return switch (change.getChangeCase()) {
      case SPEAK -> {
        int spoken = change.getSpeak();
        if (spoken > minor) {
          // A member that was an older one for a while has missed the end of the downgrade.
          yield new ClusterVersion(spoken, 0, downgrade);
        }
        yield spoken == target ? new ClusterVersion(spoken, target, downgrade) : this;
      }
      case DOWNGRADE_TO -> {
        int wanted = change.getDowngradeTo();
        yield refusal(wanted).isEmpty() ? new ClusterVersion(minor, wanted, index) : this;
      }
      case END_DOWNGRADE -> new ClusterVersion(minor, 0, downgrade);
      case CHANGE_NOT_SET -> this;
    };
  }
}
