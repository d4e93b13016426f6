package dev.keelson.server.backup;

import static java.util.stream.Collectors.partitioningBy;
import static java.util.stream.Collectors.toSet;

import dev.keelson.api.backup.PartHead;
import dev.keelson.api.timeline.TimelineInfo;
import dev.keelson.api.timeline.TimelineInfo.Cause;
import dev.keelson.server.state.timeline.StoreTimeline;
import dev.keelson.server.state.timeline.StoreTimeline.Relation;
import dev.keelson.storage.mvcc.StoreContent;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides where a writer continues. A timeline is this cluster's only if the store has everything
 * that was saved in it. Otherwise the cluster starts a new one. Used by one thread.
 */
final class StreamChoice {
  private static final Logger log = LoggerFactory.getLogger(StreamChoice.class);

  private static final Comparator<End> LOG_ORDER =
      Comparator.<End>comparingLong(end -> end.saved.revision())
          .thenComparingLong(end -> end.saved.head().getPoint().getIndex())
          .thenComparingInt(end -> end.stream.identity().getStreamNumber())
          .thenComparingLong(end -> end.saved.head().getBeforeEpochSeconds());

  private final ChangeStream.Context context;
  private final Optional<ChangeStream> lastUsed;
  private final Timelines timelines;
  private final Map<Timeline, List<End>> ends = new HashMap<>();
  private Optional<BooleanSupplier> barrier = Optional.empty();

  private record End(SavedStream stream, StreamEnd saved) {
    long lastWriter() {
      return stream.changes().reversed().stream()
          .mapToLong(ChangesFile::writer)
          .filter(writer -> writer != ChangesFile.PLACEHOLDER)
          .findFirst()
          .orElse(0);
    }
  }

  /** The last part of another timeline that the store has too. */
  private record Fork(Timeline parent, PartHead head) {}

  /**
   * Lists the location.
   *
   * @param lastUsed the stream that this process wrote last, whose files may have been deleted
   */
  StreamChoice(ChangeStream.Context context, Optional<ChangeStream> lastUsed) throws IOException {
    this.context = context;
    this.lastUsed = lastUsed;
    this.timelines =
        Timelines.read(
            context.place(),
            unused -> context.health().progress(),
            context.source().disks()::isKnown);
  }

  /** The stream to write to; empty while the store must catch up before that can be decided. */
  Optional<ChangeStream> open() throws IOException {
    // Without it, a deposed leader or a slow follower would take itself for a fork.
    boolean hasCaughtUp = barrier.isPresent() && barrier.get().getAsBoolean();
    var store = context.store().read(StoreTimeline::of);
    if (store.awaitsId()) {
      return Optional.empty();
    }
    var own = ownTimeline(store);
    if (own.isPresent() || hasCaughtUp) {
      var reclaimed = reclaim(own);
      if (reclaimed.isPresent()) {
        return reclaimed;
      }
    }
    if (own.isPresent()) {
      var resumed = resume(own.get());
      return Optional.of(resumed.isPresent() ? resumed.get() : beginStream(own.get()));
    }
    if (barrier.isEmpty() && !timelines.all().isEmpty()) {
      barrier = Optional.of(context.source().barriers().get());
      return open();
    }
    return hasCaughtUp || barrier.isEmpty() ? Optional.of(beginTimeline(store)) : Optional.empty();
  }

  /** Continues this process's stream if its change files are lost, which identifies its backups. */
  private Optional<ChangeStream> reclaim(Optional<Timeline> own) throws IOException {
    var found =
        lastUsed.flatMap(used -> timelines.find(used.id())).filter(Timeline::isUnidentified);
    if (found.isEmpty()) {
      return Optional.empty();
    }
    var head = lastUsed.orElseThrow().lastHead();
    if (own.isPresent()
        && (!own.get().hasId(head.getTimeline().getId())
            || lastHeadOf(own.get()).getStreamNumber() >= head.getStreamNumber())) {
      return Optional.empty();
    }
    keepEncryptionOf(own.orElse(found.get()));
    var stream = found.get().streams().getFirst();
    // If this leaves a gap, RestorabilityCheck asks for a full backup.
    long revision =
        Math.max(
            stream.backups().getLast().revision(),
            context.store().read(StoreContent::completeFromRevision) - 1);
    int number = 0;
    for (ChangesFile file : stream.changes()) {
      revision = Math.max(revision, file.after());
      number = Math.max(number, file.number());
    }
    var end =
        PartHead.newBuilder()
            .setBeforeEpochSeconds(stream.backups().getLast().beforeEpochSeconds());
    return Optional.of(new ChangeStream(context, stream.id(), revision, number, head, end.build()));
  }

  /** The stream of this cluster's newest backup, if it can be continued. */
  Optional<ChangeStream> resume() throws IOException {
    var own = ownTimeline(context.store().read(StoreTimeline::of));
    return own.isPresent() ? resume(own.get()) : Optional.empty();
  }

  /** The IDs of the streams that the location had of a stream's timeline. */
  List<String> streamsBefore(ChangeStream stream) {
    return timelines.find(stream.timeline()).stream()
        .flatMap(timeline -> timeline.streams().stream())
        .map(SavedStream::id)
        .toList();
  }

  /** The IDs of the streams that the location had of any timeline. */
  Set<String> allStreams() {
    return timelines.all().stream()
        .flatMap(timeline -> timeline.streams().stream())
        .map(SavedStream::id)
        .collect(toSet());
  }

  /** Looking at the timelines of known writers first saves reads. */
  private Optional<Timeline> ownTimeline(StoreTimeline store) throws IOException {
    var byWriter = timelines.all().stream().collect(partitioningBy(this::hasKnownWriter));
    var own = furthestIncluded(byWriter.getOrDefault(true, List.of()), store);
    return own.isPresent() ? own : furthestIncluded(byWriter.getOrDefault(false, List.of()), store);
  }

  /**
   * The store can include several, if a cluster has written nothing since it was copied. This
   * process keeps its own unless another has gone further, even if its last files were lost.
   */
  private Optional<Timeline> furthestIncluded(List<Timeline> candidates, StoreTimeline store)
      throws IOException {
    var included = new TreeMap<End, Timeline>(LOG_ORDER);
    var used = Optional.<Timeline>empty();
    for (Timeline timeline : candidates) {
      var saved = endsOf(timeline);
      if (!saved.isEmpty()
          && isIncluded(saved.getLast(), store)
          && !isContinuedByOther(saved, store)) {
        included.put(saved.getLast(), timeline);
        if (lastUsed.filter(stream -> timeline.hasId(stream.timeline())).isPresent()) {
          used = Optional.of(timeline);
        }
      }
    }
    if (used.isPresent()) {
      long furthest = included.lastKey().saved.head().getPoint().getIndex();
      if (furthest > 0 && furthest <= lastUsed.orElseThrow().lastIndex()) {
        return used;
      }
    }
    return Optional.ofNullable(included.lastEntry()).map(Map.Entry::getValue);
  }

  /** The newest stream can be that of a disk copy, although this cluster has saved more since. */
  private static boolean isContinuedByOther(List<End> saved, StoreTimeline store) {
    var newest =
        Collections.max(
            saved, Comparator.comparingInt(end -> end.stream.identity().getStreamNumber()));
    var head = newest.saved.head();
    return head.hasPoint()
        && Set.of(Relation.EXCLUDED, Relation.AHEAD).contains(store.relationOf(head.getPoint()));
  }

  private boolean hasKnownWriter(Timeline timeline) {
    return timeline.streams().stream().anyMatch(this::hasKnownWriter);
  }

  private boolean hasKnownWriter(SavedStream stream) {
    return stream.writers().stream().anyMatch(context.source().disks()::isKnown);
  }

  /** In the order of the log. */
  private List<End> endsOf(Timeline timeline) throws IOException {
    var known = ends.get(timeline);
    if (known != null) {
      return known;
    }
    var found = new ArrayList<End>();
    for (SavedStream stream : timeline.streams()) {
      try {
        if (!stream.isBlank() && !Timelines.isOrphan(stream)) {
          found.add(
              new End(
                  stream,
                  StreamEnd.read(stream.place(), stream.changes(), context.health()::progress)));
        }
      } catch (IOException e) {
        if (hasKnownWriter(timeline)) { // the files of another cluster may have another owner
          throw e;
        }
      }
    }
    found.sort(LOG_ORDER);
    ends.put(timeline, found);
    return found;
  }

  private boolean isIncluded(End end, StoreTimeline store) throws IOException {
    // If no part is whole, the head of one may still be readable.
    var head = end.saved.head().getRevision() > 0 ? end.saved.head() : end.stream.identity();
    var relation = head.hasPoint() ? store.relationOf(head.getPoint()) : Relation.UNKNOWN;
    if (relation != Relation.UNKNOWN) {
      return relation == Relation.INCLUDED && !store.precedesOrigin(head.getPoint());
    }
    long revision = end.saved.revision();
    if (lastUsed
        .filter(used -> used.id().equals(end.stream.id()) && revision <= used.revision())
        .isPresent()) {
      return true;
    }
    return context.source().disks().isKnown(end.lastWriter())
        && context
            .store()
            .read(
                content ->
                    revision <= content.revision()
                        && content.completeFromRevision() <= revision + 1
                        && (!hasSameKeys(end)
                            || !end.saved.isContradictedBy(content, context.recipients())));
  }

  private boolean hasSameKeys(End end) {
    return end.saved.head().getRecipientsId() == Parts.idOf(context.recipients());
  }

  /**
   * Empty after a change of keys: the new keys alone must be able to restore what follows. A stream
   * that still lacks its backup is continued too. Its writer may be a cluster on the original of
   * these disks, which notices only files in its own stream.
   */
  private Optional<ChangeStream> resume(Timeline timeline) throws IOException {
    var saved = endsOf(timeline);
    keepEncryptionOf(timeline);
    var previous = lastHeadOf(timeline);
    long completeFrom = context.store().read(StoreContent::completeFromRevision);
    return saved.reversed().stream()
        .filter(end -> !end.stream.backups().isEmpty() && end.saved.revision() + 1 >= completeFrom)
        .findFirst()
        .filter(this::canContinue)
        .or(() -> Optional.of(saved.getLast()).filter(this::canContinue))
        .map(
            end ->
                new ChangeStream(
                    context,
                    end.stream.id(),
                    end.saved.revision(),
                    end.stream.changes().getLast().number(),
                    previous,
                    end.saved.head()));
  }

  private boolean canContinue(End end) {
    var backups = end.stream.backups();
    return hasSameKeys(end)
        && !(end.stream.place() instanceof BackupFolder)
        && (backups.isEmpty() || backups.getLast().encrypted() != context.recipients().isEmpty());
  }

  private ChangeStream beginStream(Timeline timeline) throws IOException {
    if (timeline.streams().getLast().backups().stream().anyMatch(BackupFile::encrypted)) {
      requireEncryption();
    }
    return ChangeStream.begin(context, lastHeadOf(timeline));
  }

  private PartHead lastHeadOf(Timeline timeline) throws IOException {
    var end = endsOf(timeline).getLast();
    var info = timeline.info().toBuilder();
    if (info.getId().isEmpty()) {
      info.setId(end.stream.id()).setClusterId(context.source().clusterId());
    }
    var head = end.saved.head().toBuilder();
    if (!head.hasRepeatedTimes() && end.stream.identity().hasRepeatedTimes()) {
      head.setRepeatedTimes(end.stream.identity().getRepeatedTimes());
    }
    return head.setTimeline(info)
        .setStreamNumber(
            timeline.streams().stream()
                .mapToInt(stream -> stream.identity().getStreamNumber())
                .max()
                .orElseThrow())
        .build();
  }

  private ChangeStream beginTimeline(StoreTimeline store) throws IOException {
    var streams =
        timelines.all().stream().flatMap(timeline -> timeline.streams().stream()).toList();
    if (streams.stream().anyMatch(StreamChoice::isEncrypted)) {
      requireEncryption();
    }
    var lost =
        lastUsed
            .map(ChangeStream::lastHead)
            .filter(head -> timelines.find(head.getTimeline().getId()).isEmpty());
    if (lost.isPresent()) {
      return ChangeStream.begin(context, lost.get());
    }
    var info =
        originOf(store)
            .setClusterId(context.source().clusterId())
            .setBeginEpochSeconds(context.source().epochSeconds().getAsLong())
            .build();
    log.info(
        "backups start a timeline place={} timeline={} cause={} parent={} forkRevision={}",
        context.place(),
        info.getId(),
        info.getCause(),
        info.getParent().isEmpty() ? "none" : info.getParent(),
        info.getForkRevision());
    var head = PartHead.newBuilder().setTimeline(info);
    var parent = timelines.find(info.getParent());
    if (info.getCause() == Cause.DISK_COPY && parent.isPresent()) {
      head.setRolledBackFrom(parent.get().end().revision());
      log.warn(
          "the cluster was started from an older copy of its disks, and lacks writes that its"
              + " backups have; run `keelson doctor` timeline={} lastRevision={}",
          info.getParent(),
          head.getRolledBackFrom());
    }
    return ChangeStream.begin(context, head.build());
  }

  private static boolean isEncrypted(SavedStream stream) {
    return stream.identity().getRecipientsId() != 0
        || stream.backups().stream().anyMatch(BackupFile::encrypted);
  }

  /** Later backups without a readable change file may belong to the timeline too. */
  private void keepEncryptionOf(Timeline timeline) throws IOException {
    var saved = endsOf(timeline);
    if (!saved.isEmpty() && saved.getLast().saved.head().getRecipientsId() != 0) {
      requireEncryption();
    }
    var related = new ArrayList<>(timelines.unidentifiedAfter(timeline));
    related.add(timeline);
    for (Timeline each : related) {
      var last = each.streams().getLast();
      if (last.isBlank() && hasKnownWriter(last) && isEncrypted(last)) {
        requireEncryption();
      }
    }
  }

  private void requireEncryption() throws IOException {
    if (context.recipients().isEmpty() && !context.rule().allowUnencrypted()) {
      throw new IOException(
          "the location holds encrypted backups, but this member has no --backup-encrypt-to: set"
              + " it, or allow plain backups with --backup-allow-unencrypted");
    }
  }

  private TimelineInfo.Builder originOf(StoreTimeline store) throws IOException {
    var info = store.origin().toBuilder();
    var taken = timelines.find(info.getId());
    var fork = lastFork(store);
    boolean isCopy =
        fork.isPresent() ? !store.precedesOrigin(fork.get().head.getPoint()) : taken.isPresent();
    if (isCopy || taken.isPresent()) {
      info.clear().setCause(Cause.DISK_COPY).setParent(taken.map(Timeline::id).orElse(""));
      fork.flatMap(at -> store.idOfForkAfter(at.head.getPoint().getIndex()))
          .filter(id -> timelines.find(id).isEmpty())
          .ifPresent(info::setId);
    }
    fork.ifPresent(at -> info.setParent(at.parent.id()).setForkRevision(at.head.getRevision()));
    if (info.getParent().isEmpty()) {
      var written = timelines.all().reversed().stream().filter(this::hasKnownWriter).findFirst();
      written.ifPresent(parent -> info.setParent(parent.id()));
      if (written.isPresent() && info.getCause() != Cause.RECOVERY) {
        info.setCause(Cause.UNVERIFIED);
      }
    }
    boolean mayBeTaken =
        timelines.all().stream().anyMatch(other -> other.isUnidentified() && hasKnownWriter(other));
    return info.getId().isEmpty() || mayBeTaken
        ? info.setId(StoreTimeline.idOf(context.source().random().nextLong()))
        : info;
  }

  private Optional<Fork> lastFork(StoreTimeline store) throws IOException {
    var forks = new ArrayList<Fork>();
    for (Timeline timeline : timelines.all()) {
      for (End end : endsOf(timeline)) {
        lastIncluded(end.stream, store).ifPresent(head -> forks.add(new Fork(timeline, head)));
      }
    }
    return forks.stream().max(Comparator.comparingLong(fork -> fork.head.getPoint().getIndex()));
  }

  /** A store has a prefix of any stream, so a binary search finds the file in which that ends. */
  private Optional<PartHead> lastIncluded(SavedStream stream, StoreTimeline store)
      throws IOException {
    var files = stream.changes();
    int low = 0;
    for (int high = files.size() - 1; low < high; ) {
      int middle = (low + high + 1) >>> 1;
      boolean isBeyond =
          PartReader.firstHead(stream.place(), files.get(middle)).stream()
              .filter(PartHead::hasPoint)
              .map(head -> store.relationOf(head.getPoint()))
              .anyMatch(relation -> relation == Relation.EXCLUDED || relation == Relation.AHEAD);
      if (isBeyond) {
        high = middle - 1;
      } else {
        low = middle;
      }
    }
    // Another cluster has continued from before an upload that arrived after its number was taken.
    if (low > 0
        && low < files.size() - 1
        && files.get(low - 1).number() == files.get(low).number()) {
      low--;
    }
    return PartReader.heads(stream.place(), files.get(low), 0).reversed().stream()
        .map(PartReader.Head::head)
        .filter(head -> head.hasPoint() && store.relationOf(head.getPoint()) == Relation.INCLUDED)
        .findFirst();
  }
}
