package dev.keelson.server.backup;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.api.backup.PartHead;
import dev.keelson.server.backup.BackupPlace.FullException;
import dev.keelson.server.backup.OperatedCluster.Member;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The location of an {@link OperatorModel}: injects faults, and checks each deletion and repair.
 */
final class FaultyLocation {
  enum Fault {
    NONE,
    /** Every write fails. */
    FULL,
    /** Full backups fail while the location has as many as when this fault began. */
    QUOTA,
    /** Some listings fail. A truncated listing is an error too. */
    LISTINGS,
    /** Some writes time out, and arrive nevertheless. In a bucket, changes arrive much later. */
    TIMEOUTS
  }

  /** Is told of each part before it is sent. */
  interface Listener {
    /** Returns what to do when the part arrives. */
    Runnable sending(Member member, PartHead head);
  }

  /**
   * Whether a file was lost that a restore may do without: a full backup, or an object with leases
   * and users that a later one repeats. The check cannot see that without a key.
   */
  boolean hasLostFile;

  /** Whether every upload of changes times out and arrives late. */
  private boolean delaysUploads;

  /** Whether an upload of another log has arrived. A restore may find that it can ignore it. */
  boolean hasOtherLog;

  private final Random random;
  private final Supplier<BackupPlace> withKeys;
  private final BackupDirectory temporary;
  private final Listener listener;
  private final Consumer<String> count;
  private final List<Upload> late = new ArrayList<>();
  private final Map<String, String> timelineOfStream = new HashMap<>();
  private Fault fault = Fault.NONE;
  private int quota;

  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Upload(String name, byte[] part, Runnable arrived) {}

  FaultyLocation(
      Random random,
      Supplier<BackupPlace> withKeys,
      BackupDirectory temporary,
      Listener listener,
      Consumer<String> count) {
    this.random = random;
    this.withKeys = withKeys;
    this.temporary = temporary;
    this.listener = listener;
    this.count = count;
  }

  boolean works() {
    return fault == Fault.NONE;
  }

  void set(Fault next) throws IOException {
    fault = next;
    try (var place = withKeys.get()) {
      quota = BackupFile.list(place).size();
    }
  }

  /** Lets the uploads arrive that have timed out. */
  void deliver() throws IOException {
    try (var place = withKeys.get()) {
      for (var upload : late) {
        place.append(upload.name, upload.part);
        upload.arrived.run();
        count.accept("late uploads");
      }
    }
    late.clear();
  }

  BackupPlace of(Member member, BackupPlace place) {
    return (BackupPlace)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {BackupPlace.class},
            (_, method, arguments) -> {
              String call = method.getName();
              if (member.isKilled
                  && method.getExceptionTypes().length > 0
                  && !call.equals("close")) {
                throw new IOException("the member was killed");
              }
              boolean timesOut =
                  fault == Fault.TIMEOUTS && call.matches("save|append") && random.nextInt(4) == 0;
              switch (call) {
                case "list" -> listing();
                case "save" -> saving(member, place);
                case "append" ->
                    appending(
                        member, place, (String) arguments[0], (byte[]) arguments[1], timesOut);
                case "delete" -> deleting(member, (String) arguments[0]);
                default -> {}
              }
              try {
                var result = method.invoke(place, arguments);
                if (timesOut) {
                  throw new IOException("timed out");
                }
                return result;
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            });
  }

  private void listing() throws IOException {
    if (fault == Fault.LISTINGS && random.nextInt(12) == 0) {
      throw new IOException("the listing is truncated");
    }
  }

  private void saving(Member member, BackupPlace place) throws IOException {
    if (!member.backups.status().incomplete()) {
      member.hasFinding = false;
    } else if (!member.hasFinding) {
      member.hasFinding = true;
      assertThat(hasLostFile || hasOtherLog || !restoresNewest(member, false))
          .as("the check fails only if the newest restore fails or reports damage")
          .isTrue();
    }
    if (fault == Fault.FULL || (fault == Fault.QUOTA && BackupFile.list(place).size() >= quota)) {
      throw new FullException("quota exceeded");
    }
  }

  /** Whether the newest backup of the member's stream leads to the member's revision. */
  boolean restoresNewest(Member member, boolean mayWarn) {
    try (var place = withKeys.get();
        var saved = RestoreSearch.openStream(opener(place), member.backups.stream());
        var view = member.store.openView()) {
      return (saved.skippedBackup().isEmpty() || (mayWarn && usesTheSameRevision(saved)))
          && saved.revision() == view.revision()
          && (mayWarn || saved.warnings().stream().allMatch(Problem::harmless));
    } catch (IOException e) {
      return false;
    }
  }

  /** After the clock was set back, the last of several backups of a revision is not tried first. */
  private static boolean usesTheSameRevision(SavedStore saved) {
    return saved.warnings().stream()
            .flatMap(problem -> BackupFile.of(problem.file()).stream())
            .map(BackupFile::revision)
            .distinct()
            .count()
        == 1;
  }

  private OpenBackup.Opener opener(BackupPlace place) {
    return new OpenBackup.Opener(place, temporary, _ -> {});
  }

  private void appending(
      Member member, BackupPlace place, String name, byte[] part, boolean timesOut)
      throws IOException {
    var file = ChangesFile.of(name);
    if (fault == Fault.FULL) {
      if (file.isPresent() && place.filesGrow() && place.list(name).isEmpty()) {
        place.append(name, new byte[0]); // as a member leaves it that is killed
      }
      throw new FullException("No space left on device");
    }
    Runnable arrived = () -> {};
    // A placeholder repeats the head before it, and saves no state.
    if (file.isPresent() && file.get().writer() != ChangesFile.PLACEHOLDER) {
      int headBytes = ByteBuffer.wrap(part).getInt(2 * Integer.BYTES);
      var head = PartHead.parseFrom(ByteBuffer.wrap(part, Parts.HEADER_BYTES, headBytes));
      timelineOfStream.put(file.get().stream(), head.getTimeline().getId());
      arrived = listener.sending(member, head);
    }
    if ((timesOut || delaysUploads) && canArriveLate(place)) {
      late.add(new Upload(name, part, arrived));
      throw new IOException("timed out");
    }
    arrived.run();
  }

  boolean canDelayUploads() throws IOException {
    try (var place = withKeys.get()) {
      return canArriveLate(place);
    }
  }

  void saveLate(Member member) {
    delaysUploads = true;
    member.save();
    delaysUploads = false;
  }

  private static boolean canArriveLate(BackupPlace place) {
    return place instanceof RecordingPlace && !place.filesGrow();
  }

  private void deleting(Member member, String name) throws IOException {
    try (var place = withKeys.get()) {
      var backups = BackupFile.list(place).keySet();
      var backup = BackupFile.of(name);
      if (backup.isPresent()) {
        checkSuccessors(member, place, backup.get(), backups);
      }
      var file = ChangesFile.of(name);
      if (file.isPresent()) {
        checkPlans(place, file.get(), backups);
      }
    }
  }

  private void checkSuccessors(
      Member member, BackupPlace place, BackupFile deleted, Collection<BackupFile> backups)
      throws IOException {
    String timeline = requireNonNull(timelineOfStream.get(deleted.stream()));
    assertThat(timelineOfStream.getOrDefault(member.backups.stream(), timeline))
        .isEqualTo(timeline);
    var newer =
        backups.stream()
            .filter(other -> timeline.equals(timelineOfStream.get(other.stream())))
            .filter(other -> !other.equals(deleted) && other.revision() >= deleted.revision())
            .toList();
    boolean isFull = fault == Fault.FULL || fault == Fault.QUOTA;
    assertThat(newer).hasSizeGreaterThanOrEqualTo(isFull ? 1 : OperatedCluster.KEPT_INTERVALS);
    opener(place)
        .first(newer, _ -> {})
        .orElseThrow(() -> new AssertionError("no intact backup replaces " + deleted))
        .close();
    count.accept(isFull ? "deleted backups of a full location" : "deleted backups");
  }

  private void checkPlans(BackupPlace place, ChangesFile deleted, Collection<BackupFile> backups)
      throws IOException {
    var before = List.copyOf(ChangesFile.list(place, deleted.stream()).keySet());
    var after = before.stream().filter(file -> !file.equals(deleted)).toList();
    var heads = new HeadCache(place);
    for (var backup : backups) {
      if (backup.stream().equals(deleted.stream())) {
        assertThat(known(RestorePlan.of(backup.revision(), after, heads)))
            .as("the plan of %s without %s", backup, deleted)
            .isEqualTo(known(RestorePlan.of(backup.revision(), before, heads)));
        count.accept("retained plans");
      }
    }
  }

  private static List<ChangesFile> known(RestorePlan plan) {
    return plan.files().stream().filter(file -> !plan.unknown().contains(file)).toList();
  }
}
