package dev.keelson.cli.pod;

import static java.util.stream.Collectors.joining;

import dev.keelson.server.backup.SavedStore;
import dev.keelson.server.backup.Scratch;
import dev.keelson.server.backup.Wanted;
import dev.keelson.server.config.BackupLocation;
import dev.keelson.server.support.age.Identities;
import java.io.IOException;
import java.nio.file.Path;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.Optional;

/** Opens the source of a restore as pod 0 will, while the members still run. */
record RestoreCheck(Pods pods, PodSettings settings) {
  /**
   * Returns a line that states what was checked.
   *
   * @param replaced empty if the pods do not report their data
   * @throws IOException if the restore would fail
   */
  String run(Optional<Cluster> replaced) throws IOException {
    if (settings.text("check").equals("false")) {
      return "Warning: the source of the restore is not checked, because restore.check is false";
    }
    var identities =
        Identities.read(settings.restoreFlag("identity").map(Path::of).stream().toList());
    var own = OwnBackups.read(pods, settings.text("location"));
    OwnBackups.Source source;
    try {
      source = own.source(settings, replaced.orElse(Cluster.NONE));
    } catch (IOException e) {
      if (replaced.isPresent()) {
        throw e;
      }
      return "Warning: the cluster does not respond, so pod 0 chooses and checks the source";
    }
    if (!BackupLocation.Bucket.isMeant(source.path()) && !source.path().equals(own.location())) {
      return "Warning: %s is not checked, because only pod 0 can read it".formatted(source.path());
    }
    var request = new SavedStore.Request(wanted(), source.timeline(), false);
    try (var place = OwnBackups.open(source.path(), identities);
        var store = SavedStore.open(place, request, Scratch.directory())) {
      if (store.state(_ -> false).authEnabled() && !settings.text("root").equals("true")) {
        throw new IOException(ClusterCreator.NEEDS_ROOT);
      }
      return "revision %d can be restored from %s".formatted(store.revision(), source.path())
          + store.warnings().stream().map(each -> ". Warning: " + each.line()).collect(joining());
    }
  }

  private Wanted wanted() throws IOException {
    var revision = settings.restoreFlag("revision");
    var time = settings.restoreFlag("time");
    try {
      if (revision.isPresent()) {
        return new Wanted.AtRevision(Long.parseLong(revision.get()));
      }
      return time.isPresent()
          ? new Wanted.AtTime(OffsetDateTime.parse(time.get()).toInstant())
          : new Wanted.Newest();
    } catch (NumberFormatException | DateTimeParseException e) {
      throw new IOException("invalid restore.revision or restore.time: " + e.getMessage(), e);
    }
  }
}
