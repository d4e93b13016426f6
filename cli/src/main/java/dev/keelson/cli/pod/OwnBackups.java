package dev.keelson.cli.pod;

import static java.util.stream.Collectors.joining;

import dev.keelson.machine.disk.PosixDisk;
import dev.keelson.server.backup.BackupPlace;
import dev.keelson.server.backup.BackupPlaces;
import dev.keelson.server.backup.SavedTimeline;
import dev.keelson.server.config.BackupLocation;
import dev.keelson.server.support.age.Identities;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Decides what the timelines in the release's own backup location permit. It has no side effects.
 * Each refusal is an {@link IOException} with a message for the operator.
 *
 * @param location empty if the release has no backups
 */
record OwnBackups(Pods pods, String location, List<SavedTimeline> timelines) {
  private static final String FOLDER = "restore-";

  /**
   * What to restore.
   *
   * @param timeline empty leaves the choice to {@code snapshot restore}, which refuses to guess
   */
  record Source(String path, Optional<String> timeline) {}

  /** Fails if the location cannot be read, because it may hold backups. */
  static OwnBackups read(Pods pods, String location) throws IOException {
    if (location.isEmpty()) {
      return new OwnBackups(pods, location, List.of());
    }
    try (var place = open(location, Identities.NONE)) {
      return new OwnBackups(pods, location, SavedTimeline.list(place));
    }
  }

  static BackupPlace open(String location, Identities identities) throws IOException {
    BackupLocation parsed =
        BackupLocation.Bucket.isMeant(location)
            ? BackupLocation.Bucket.parse(location)
                .orElseThrow(() -> new IOException(location + ": must be s3://BUCKET/PREFIX"))
            : new BackupLocation.Directory(Path.of(location));
    return BackupPlaces.open(parsed, new PosixDisk(), identities);
  }

  /** An empty cluster must not take the place of one that has backups. */
  void requireNone() throws IOException {
    if (!timelines.isEmpty()) {
      throw noCurrentData("");
    }
  }

  /**
   * Without data and backups, nothing shows whether the restore has run before.
   *
   * @param emptyAt the generation that was requested when pod 0 found its volume empty
   */
  void requireNewRequest(PodSettings settings, Cluster replaced, int emptyAt) throws IOException {
    if (!settings.bootstrap()
        && !replaced.exists()
        && timelines.isEmpty()
        && settings.generation() <= emptyAt) {
      throw new IOException(
          ("no pod has data, and initialClusterState is existing. %s may be left over from an"
               + " earlier restore. To use it, set restore.generation=%d and restore.confirm=%2$d,"
               + " or set initialClusterState=new. If it was restored before, also raise"
               + " restore.bumpRevision")
              .formatted(String.join(", ", settings.selection()), settings.generation() + 1));
    }
  }

  /** Fails if a cluster was created after this one. */
  void requireNotSuperseded(Cluster cluster) throws IOException {
    if (isSuperseded(cluster)) {
      throw noCurrentData("");
    }
  }

  private IOException noCurrentData(String otherSource) {
    int next = Math.max(0, newestGeneration()) + 1;
    return new IOException(
        ("no pod has current data, but %s holds backups. To %s, set backup.location to an empty"
                + " location. To restore the backups in %1$s, set restore.generation=%d, and remove"
                + " restore.from, restore.revision and restore.time%s")
            .formatted(
                location,
                otherSource.isEmpty()
                    ? "start without them"
                    : "restore " + otherSource + " instead",
                next,
                timelineOf(Cluster.NONE).isPresent() ? "" : choices(next)));
  }

  private String choices(int generation) {
    return ". Set restore.timeline to one of the listed timelines, and restore.confirm="
        + generation
        + ". The one that ends last is usually that of production"
        + timelines.stream().map(timeline -> "\n  " + timeline.description()).collect(joining());
  }

  /**
   * Chooses the source of the requested restore.
   *
   * @param replaced the cluster whose data the pods hold
   */
  Source source(PodSettings settings, Cluster replaced) throws IOException {
    if (settings.generation() <= newestGeneration()) {
      throw replaced.exists()
          ? new IOException(
              "%s holds backups of restore %d. Set restore.generation=%d"
                  .formatted(location, newestGeneration(), newestGeneration() + 1))
          : noCurrentData(isOwn(settings.source()) ? "" : settings.source());
    }
    boolean isOwn = isOwn(settings.source());
    // After the loss of all volumes, nothing shows whether these values have acted before.
    if (!replaced.exists()
        && timelines.size() > (isOwn ? 1 : 0)
        && (!isOwn || settings.selection().size() > (settings.source().isEmpty() ? 0 : 1))
        && !settings.isConfirmed()) {
      throw new IOException(leftOver(settings));
    }
    var chosen = settings.restoreFlag("history");
    if (!isOwn) {
      return new Source(settings.source(), chosen);
    }
    if (timelines.isEmpty()) {
      throw new IOException("backup.location holds no backups to restore. Set restore.from");
    }
    var timeline = chosen.or(() -> timelineOf(replaced));
    if (timeline.isEmpty()) {
      throw new IOException(
          "failed to determine the timeline of this release in "
              + location
              + choices(settings.generation()));
    }
    return new Source(location, timeline);
  }

  static String leftOver(PodSettings settings) {
    return ("%s may be left over from an earlier restore. To restore the newest backups of this"
            + " release, remove that. To use it, set restore.confirm=%d")
        .formatted(String.join(", ", settings.selection()), settings.generation());
  }

  private boolean isOwn(String source) {
    return source.isEmpty() || source.replaceAll("/+$", "").equals(location.replaceAll("/+$", ""));
  }

  /** Empty if several can be meant. Without volumes, a later timeline may be that of a drill. */
  private Optional<String> timelineOf(Cluster replaced) {
    var candidates =
        timelines.stream()
            .filter(
                timeline ->
                    replaced.exists()
                        ? clusterOf(timeline).equals(replaced) && !isSuperseded(replaced)
                        : timelines.stream().allMatch(other -> follows(timeline, other)))
            .toList();
    // A cluster that was upgraded has backups without its ID, and later ones with it.
    var withId = candidates.stream().filter(timeline -> timeline.clusterId() != 0).toList();
    var newest = withId.isEmpty() ? candidates : withId;
    return newest.size() == 1 ? Optional.of(newest.getFirst().id()) : Optional.empty();
  }

  /** Version 0.1.0 restored its highest folder, and the clusters that it created still do. */
  private boolean follows(SavedTimeline timeline, SavedTimeline other) {
    var cluster = clusterOf(timeline);
    return timeline.equals(other)
        || (other.clusterId() == 0
            && cluster.generation() >= clusterOf(other).generation()
            && cluster.id() == pods.fixedId(cluster.generation()));
  }

  /** Of backups without change files, only the folder shows a generation. */
  private boolean isSuperseded(Cluster cluster) {
    return timelines.stream()
        .filter(timeline -> !timeline.unidentified() || !timeline.folder().isEmpty())
        .map(this::clusterOf)
        .anyMatch(other -> !other.equals(cluster) && other.generation() >= cluster.generation());
  }

  private int newestGeneration() {
    return timelines.stream()
        .mapToInt(timeline -> clusterOf(timeline).generation())
        .max()
        .orElse(Pods.NONE);
  }

  /** Version 0.1.0 recorded no cluster ID, but wrote each generation to its own folder. */
  private Cluster clusterOf(SavedTimeline timeline) {
    if (timeline.clusterId() != 0) {
      return pods.cluster(timeline.clusterId());
    }
    String folder = timeline.folder();
    int generation =
        folder.matches(FOLDER + "[0-9]{1,3}")
            ? Integer.parseInt(folder.substring(FOLDER.length()))
            : 0;
    return new Cluster(pods.fixedId(generation), generation);
  }
}
