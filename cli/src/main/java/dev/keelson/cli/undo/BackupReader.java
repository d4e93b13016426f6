package dev.keelson.cli.undo;

import com.google.protobuf.ByteString;
import dev.keelson.api.console.ClusterRequest;
import dev.keelson.api.console.MemberState;
import dev.keelson.api.inspect.InspectGrpc;
import dev.keelson.cli.ctl.BackupArgument;
import dev.keelson.cli.ctl.CtlException;
import dev.keelson.cli.ctl.print.Escaped;
import dev.keelson.client.AccessDeniedException;
import dev.keelson.client.UnsupportedException;
import dev.keelson.etcd.store.StoredChange;
import dev.keelson.server.backup.BackupDirectory;
import dev.keelson.server.backup.BackupPlace;
import dev.keelson.server.backup.SavedRevisions;
import dev.keelson.server.backup.SavedRevisions.Candidate;
import dev.keelson.server.backup.Scratch;
import dev.keelson.server.support.ShellCommand;
import dev.keelson.server.support.age.Identities;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Finds, checks and reads the backups of the cluster. Nothing is opened before a compacted revision
 * is needed.
 */
final class BackupReader implements AutoCloseable {
  /** A running member saves at least once a minute. */
  private static final Duration LONGEST_SILENCE = Duration.ofMinutes(2);

  private final LiveStore store;
  private final Options options;
  private final Consumer<String> notes;

  private String location;
  private Set<Long> memberDisks = Set.of();

  /**
   * What the members write to. Unlike the ID of a timeline, a disk copy cannot reuse it elsewhere.
   */
  private List<String> streams = List.of();

  private @Nullable BackupPlace place;
  private @Nullable SavedRevisions saved;

  /** The backups are known to be this cluster's up to this revision. */
  private long trusted;

  /** The timeline that was read last, if the cluster writes to another one in the same location. */
  private Optional<String> otherTimeline = Optional.empty();

  private long openedForCompaction;

  /**
   * Where and what to read.
   *
   * @param location empty to ask the cluster
   * @param base the earliest revision whose keys are needed
   * @param scope keys that the user may read
   * @param catchUp how long to wait for the members to save the compacted revisions
   */
  record Options(
      String location, Identities identities, long base, Scope scope, Duration catchUp) {}

  BackupReader(LiveStore store, Options options, Consumer<String> notes) {
    this.store = store;
    this.options = options;
    this.notes = notes;
    this.location = options.location();
  }

  /**
   * Delivers the changes after one revision and up to another.
   *
   * @return the revision up to which all changes were delivered
   */
  long read(long compactRevision, long after, long last, Consumer<Version> consumer)
      throws CtlException {
    try {
      SavedRevisions open = saved;
      if (open == null || compactRevision > openedForCompaction) {
        open = open(compactRevision);
      }
      return open.read(
          after, Math.min(last, trusted), change -> consumer.accept(version(change)), () -> false);
    } catch (IOException e) {
      throw failure("its backups in " + location + " cannot be read: " + describe(e));
    }
  }

  /** As {@link #read}, but treats backups that cannot be used as a gap. */
  long readIfPossible(long compactRevision, long after, long last, Consumer<Version> consumer) {
    try {
      return read(compactRevision, after, last, consumer);
    } catch (CtlException e) {
      return after;
    }
  }

  private static Version version(StoredChange change) {
    return change.delete()
        ? Version.deleted(change.keyValue().getKey(), change.main())
        : new Version(change.keyValue());
  }

  private static String describe(IOException failure) {
    return failure instanceof java.nio.file.AccessDeniedException
        ? "permission denied for " + failure.getMessage() + ". Run undo as the files' owner"
        : String.valueOf(failure.getMessage());
  }

  CtlException lacking(History.Gap gap) {
    return gap.first() > trusted
        ? unconfirmed()
        : failure(
            "the backups in %s lack %s. %s lists the revisions that they have"
                .formatted(
                    location,
                    gap.text(),
                    ShellCommand.of("keelson snapshot status", location).inline()));
  }

  private SavedRevisions open(long compactRevision) throws IOException, CtlException {
    BackupPlace opened = place;
    if (opened == null) {
      opened = openPlace();
      place = opened;
      notes.accept(
          "Revision %d is compacted. Reading the backups in %s"
              .formatted(options.base(), location));
    }
    if (saved != null) {
      saved.close();
      saved = null;
    }
    List<Candidate> candidates = awaitSaved(opened, compactRevision - 1);
    SavedRevisions selected = select(candidates, Scratch.directory());
    openedForCompaction = compactRevision;
    return selected;
  }

  /** The one place where a location is opened. */
  private BackupPlace openPlace() throws IOException, CtlException {
    List<MemberState> members = askUntilWriterIsKnown(this::askCluster, options.catchUp());
    memberDisks = members.stream().map(MemberState::getDataDirectoryId).collect(Collectors.toSet());
    streams =
        members.stream()
            .map(member -> member.getBackups().getStream())
            .filter(id -> !id.isEmpty())
            .distinct()
            .toList();
    boolean given = !options.location().isEmpty();
    List<String> locations =
        given
            ? List.of(options.location())
            : members.stream()
                .filter(MemberState::hasBackups)
                .sorted(Comparator.comparing(member -> member.getRole() != MemberState.Role.LEADER))
                .map(member -> member.getBackups().getLocation())
                .distinct()
                .toList();
    for (String candidate : locations) {
      location = candidate;
      Optional<BackupPlace> opened = BackupArgument.open(candidate, options.identities());
      if (opened.isPresent()) {
        return opened.get();
      }
    }
    if (given) {
      throw failure(location + " is not a directory with backups (keelson-*.db)");
    }
    if (members.isEmpty()) {
      throw failure(
          "it reports its backup location only to root, and only if the member is up to date. Add"
              + " --backups=LOCATION");
    }
    throw failure(
        locations.isEmpty()
            ? "its members write no backups (--backup-dir). If you have any, add --backups=LOCATION"
            : ("its backup directory %s has no backups on this machine. Run undo on a member's"
                    + " machine, or add --backups=LOCATION")
                .formatted(Escaped.line(locations.getFirst())));
  }

  /** Asks for the members' states once. */
  @FunctionalInterface
  interface Survey {
    List<MemberState> ask() throws CtlException;
  }

  /** Only the member that writes backups knows their stream, and a busy one may miss a survey. */
  static List<MemberState> askUntilWriterIsKnown(Survey survey, Duration limit)
      throws CtlException {
    var retries = new Retries(limit);
    List<MemberState> members;
    do {
      members = survey.ask();
    } while (mayLackWriter(members) && retries.pause());
    return members;
  }

  private static boolean mayLackWriter(List<MemberState> members) {
    return members.stream().allMatch(member -> member.getBackups().getStream().isEmpty())
        && members.stream().anyMatch(MemberState::hasBackups)
        && members.stream()
            .anyMatch(member -> member.getContact() == MemberState.Contact.NO_RESPONSE);
  }

  /** Empty if the user is not root, or the member is older than this call. */
  private List<MemberState> askCluster() throws CtlException {
    try {
      return store
          .read(InspectGrpc.getClusterMethod(), ClusterRequest.getDefaultInstance())
          .getMembersList();
    } catch (AccessDeniedException | UnsupportedException e) {
      return List.of();
    }
  }

  /** Members save changes some seconds after they are made, and so possibly after a compaction. */
  private List<Candidate> awaitSaved(BackupPlace opened, long revision)
      throws IOException, CtlException {
    var retries = new Retries(options.catchUp());
    while (true) {
      var all = SavedRevisions.candidates(opened);
      var growing =
          all.stream()
              .filter(found -> streams.isEmpty() || isOwn(found))
              .filter(found -> found.lastWritten().plus(LONGEST_SILENCE).isAfter(Instant.now()))
              .toList();
      if (growing.isEmpty() || growing.getFirst().lastRevision() >= revision || !retries.pause()) {
        return all;
      }
    }
  }

  private boolean isOwn(Candidate candidate) {
    return lastShared(candidate) == Long.MAX_VALUE;
  }

  /** The last revision at which the backups are recorded to be the cluster's history. */
  private long lastShared(Candidate candidate) {
    if (streams.isEmpty()) {
      // Earlier releases record only who wrote a file.
      boolean wrote = !Collections.disjoint(candidate.writers(), memberDisks);
      return wrote && !candidate.namesTimeline() ? Long.MAX_VALUE : 0;
    }
    return streams.stream().mapToLong(candidate::lastSharedWith).max().orElseThrow();
  }

  private SavedRevisions select(List<Candidate> candidates, BackupDirectory temporary)
      throws IOException, CtlException {
    long base = options.base();
    long clusterRevision = store.revision(options.scope());
    CtlException refusal = null;
    for (Candidate candidate : candidates) {
      Optional<SavedRevisions> found =
          candidate.lastRevision() < base
              ? Optional.empty()
              : candidate.open(base, temporary, bad -> notes.accept("Warning: " + bad.line()));
      if (found.isEmpty()) {
        continue;
      }
      saved = found.get();
      otherTimeline =
          Optional.of(candidate.id())
              .filter(_ -> !isOwn(candidate) && candidates.stream().anyMatch(this::isOwn));
      var match =
          BackupMatch.of(candidate, found.get(), base, clusterRevision, this::isReadable, store);
      long recorded = isOwn(candidate) && match.differs() ? 0 : lastShared(candidate);
      trusted = Math.max(recorded, match.confirmed());
      if (trusted >= base) {
        return found.get();
      }
      found.get().close();
      saved = null;
      refusal = match.differs() || recorded > 0 ? foreign(candidate) : unconfirmed();
    }
    throw refusal != null ? refusal : outside(candidates);
  }

  /** Only root learns the members' data directories. Other users may be limited to the scope. */
  private boolean isReadable(ByteString key) {
    return !memberDisks.isEmpty()
        || options.scope().watched().stream().anyMatch(span -> span.contains(key));
  }

  private CtlException foreign(Candidate candidate) {
    return failure(
        ("the backups %s in %s belong to another cluster, or to this cluster before a restore: they"
                + " have writes that it does not have")
            .formatted(candidate.id(), location));
  }

  private CtlException unconfirmed() {
    if (otherTimeline.isPresent()) {
      return failure(
          ("the backups in %s have the required revisions only in timeline %s, which is not this"
                  + " cluster's. %s lists the revisions of each timeline")
              .formatted(
                  location,
                  otherTimeline.get(),
                  ShellCommand.of("keelson snapshot status", location).inline()));
    }
    return failure(
        ("nothing shows that the backups in %s belong to this cluster. If its members still write"
                + " to them, put a key with the same prefix, wait ten seconds and try again")
            .formatted(location));
  }

  private CtlException outside(List<Candidate> candidates) {
    var ranges = new ArrayList<String>();
    for (Candidate candidate : candidates.reversed()) {
      ranges.add(candidate.firstRevision() + " to " + candidate.lastRevision());
    }
    return failure(
        ranges.isEmpty()
            ? "there are no backups in " + location
            : "no usable backup in %s has it. The backups cover revisions %s"
                .formatted(location, String.join(", ", ranges)));
  }

  private CtlException failure(String reason) {
    return CtlException.failed(
        "the cluster has compacted revision %d, and %s".formatted(options.base(), reason));
  }

  @Override
  public void close() {
    try (var _ = place;
        var _ = saved) {
      saved = null;
    } catch (IOException e) {
      // They were only read.
    }
  }
}
