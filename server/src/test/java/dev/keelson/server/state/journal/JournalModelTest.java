package dev.keelson.server.state.journal;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.api.command.Command;
import dev.keelson.api.command.LeaseGrant;
import dev.keelson.api.command.LeaseRevocation;
import dev.keelson.api.etcdserverpb.CompactionRequest;
import dev.keelson.api.etcdserverpb.DeleteRangeRequest;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.RequestOp;
import dev.keelson.api.etcdserverpb.TxnRequest;
import dev.keelson.machine.testing.SimulatedDisk;
import dev.keelson.server.state.auth.Client;
import dev.keelson.testing.Seeds;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Compares the journals of three members with a model, through crashes, snapshots, compactions,
 * trimming, skewed clocks, and periods in which a member runs a release without a journal.
 */
@Tag("safety")
class JournalModelTest {
  private static final int STEPS = 120;
  private static final long SMALL_QUOTA_BYTES = 75_000;

  private final SimulatedDisk disk = new SimulatedDisk(1);
  private final List<Written> log = new ArrayList<>();
  private long nowMillis = Instant.parse("2026-01-01T00:00:00Z").toEpochMilli();

  /** A command, and the revision that it has created, or 0. */
  private record Written(Command command, Note.Writer writer, long revision) {}

  private static final class Modelled {
    final JournalMember member;

    /** The log entries that an earlier release has applied. */
    BitSet withoutNote = new BitSet();

    boolean runsEarlierRelease;
    boolean mayBeTrimmed;

    Modelled(JournalMember member, boolean mayBeTrimmed) {
      this.member = member;
      this.mayBeTrimmed = mayBeTrimmed;
    }
  }

  static LongStream seeds() {
    return Seeds.of(JournalModelTest.class, 3);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void everyNoteHasTheTimeAndWriterOfItsRevision(long seed) {
    var random = new Random(seed);
    try (var reference = new JournalMember(disk, "reference", -1);
        var first = new JournalMember(disk, "first", -1);
        var second = new JournalMember(disk, "second", -1);
        var small = new JournalMember(disk, "small", SMALL_QUOTA_BYTES)) {
      var members =
          List.of(
              new Modelled(first, false), new Modelled(second, false), new Modelled(small, true));
      for (int step = 0; step < STEPS; step++) {
        for (int count = random.nextInt(30); count > 0; count--) {
          write(random, reference);
        }
        var chosen = members.get(random.nextInt(3));
        disturb(chosen, members.get(random.nextInt(3)), random, "snapshot" + step);
        catchUp(chosen, random);
        if (step % 8 == 0) {
          check(chosen, random);
        }
      }
      for (var modelled : members) {
        modelled.runsEarlierRelease = false;
        catchUp(modelled, random);
        check(modelled, random);
        var store = modelled.member.store();
        assertThat(store.contentHash()).isEqualTo(reference.store().contentHash());
        assertThat(store.storedBytes()).isEqualTo(reference.store().storedBytes());
      }
      // At most the pages of the last batch are above the limit.
      assertThat(bytesOfPages(small)).isLessThan(SMALL_QUOTA_BYTES / 50 + 1_500);
    }
  }

  /** The reference applies commands as a release without a journal does. */
  private void write(Random random, JournalMember reference) {
    long before = reference.store().revision();
    var command = operation(random, reference);
    reference.apply(List.of(command.build()));
    var client = new Client("u" + random.nextInt(4), "10.0.0." + random.nextInt(2));
    nowMillis += random.nextInt(50) == 0 ? random.nextInt(20_000_000) : random.nextInt(200);
    boolean expires = command.getLeaseRevocation().hasExpiry();
    if (random.nextInt(20) > 0) { // the others were proposed by an earlier release
      (expires ? command : CommandWriter.set(command, client))
          .setTimeMillis(nowMillis - random.nextInt(1_000));
    }
    long after = reference.store().revision();
    var writer =
        expires
            ? new Note.ByExpiry(command.getLeaseRevocation().getLeaseId())
            : new Note.ByClient(client);
    log.add(new Written(command.build(), writer, after == before ? 0 : after));
  }

  private static Command.Builder operation(Random random, JournalMember reference) {
    var command = Command.newBuilder();
    var key = copyFromUtf8("k" + random.nextInt(40));
    long lease = 1L + random.nextInt(2);
    var put = PutRequest.newBuilder().setKey(key).setLease(random.nextBoolean() ? lease : 0);
    var delete = DeleteRangeRequest.newBuilder().setKey(key);
    var revocation = LeaseRevocation.newBuilder().setLeaseId(lease);
    long epoch = reference.store().lease(lease).map(stored -> stored.epoch()).orElse(0L);
    return switch (random.nextInt(24)) {
      case 0 -> command.setDeleteRange(delete.setRangeEnd(copyFromUtf8("l")));
      case 1, 2 -> command.setDeleteRange(delete);
      case 3, 4, 5 ->
          command.setLeaseGrant(LeaseGrant.newBuilder().setLeaseId(lease).setTtlSeconds(5));
      case 6 -> command.setLeaseRevocation(revocation);
      case 7 ->
          command.setLeaseRevocation(
              revocation.setExpiry(LeaseRevocation.Expiry.newBuilder().setTerm(1).setEpoch(epoch)));
      case 8 ->
          command.setCompaction(
              CompactionRequest.newBuilder().setRevision(reference.store().revision()));
      case 9 -> command.setTxn(TxnRequest.getDefaultInstance());
      case 10, 11 ->
          command.setTxn(
              TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestPut(put)));
      default -> command.setPut(put);
    };
  }

  private static void disturb(Modelled chosen, Modelled other, Random random, String name) {
    switch (random.nextInt(10)) {
      case 0, 1 -> chosen.member.store().flush();
      case 2, 3 -> chosen.member.crash();
      case 4 -> {
        chosen.member.installSnapshotOf(other.member, name);
        chosen.withoutNote = (BitSet) other.withoutNote.clone();
        chosen.mayBeTrimmed |= other.mayBeTrimmed;
      }
      case 5 -> chosen.runsEarlierRelease = true;
      default -> chosen.runsEarlierRelease = false;
    }
  }

  private void catchUp(Modelled modelled, Random random) {
    int next = (int) modelled.member.store().applied().index();
    while (next < log.size()) {
      var batch = new ArrayList<Command>();
      for (int left = 1 + random.nextInt(150); left > 0 && next < log.size(); left--, next++) {
        var command = log.get(next).command();
        modelled.withoutNote.set(next, modelled.runsEarlierRelease);
        batch.add(
            modelled.runsEarlierRelease ? command.toBuilder().clearTimeMillis().build() : command);
      }
      modelled.member.apply(batch);
    }
  }

  private NavigableMap<Long, Note> expected(Modelled modelled) {
    var notes = new TreeMap<Long, Note>();
    long millis = 0;
    for (int i = 0; i < log.size(); i++) {
      var written = log.get(i);
      long proposed = written.command().getTimeMillis();
      if (written.revision() != 0 && proposed != 0 && !modelled.withoutNote.get(i)) {
        millis = Math.max(millis, proposed);
        var time = Instant.ofEpochMilli(millis);
        notes.put(written.revision(), new Note(written.revision(), time, written.writer()));
      }
    }
    return notes;
  }

  private void check(Modelled modelled, Random random) {
    var member = modelled.member;
    var notes = expected(modelled);
    long newest = member.store().revision();
    var oldest = member.read(Journal::oldest);
    if (modelled.mayBeTrimmed && !notes.isEmpty()) {
      long from = oldest.orElseThrow().revision();
      assertThat(notes.tailMap(from).size()).isGreaterThanOrEqualTo(Math.min(notes.size(), 64));
      notes.headMap(from).clear();
    }
    assertThat(oldest).isEqualTo(notes.values().stream().findFirst());
    var revisions = LongStream.rangeClosed(0, newest + 1).boxed().toList().reversed();
    List<Optional<Note>> found =
        member.read(journal -> revisions.stream().map(journal::note).toList());
    assertThat(found)
        .isEqualTo(revisions.stream().map(at -> Optional.ofNullable(notes.get(at))).toList());
    var all = List.copyOf(notes.values());
    for (int i = 0; i < 10 && !all.isEmpty(); i++) {
      var near =
          i < 3 ? all.getFirst() : i < 6 ? all.getLast() : all.get(random.nextInt(all.size()));
      var time = near.time().plusMillis(i % 3 - 1);
      var before = all.stream().filter(note -> !note.time().isAfter(time));
      var after = all.stream().filter(note -> note.time().isAfter(time));
      Journal.Position position = member.read(journal -> journal.position(time));
      assertThat(position)
          .isEqualTo(
              new Journal.Position(
                  before.mapToLong(Note::revision).max().orElse(1),
                  after.mapToLong(Note::revision).min().orElse(newest + 1)));
    }
  }

  private static long bytesOfPages(JournalMember member) {
    var sizes = LongStream.builder();
    member
        .store()
        .notes()
        .forEach(
            JournalPage.nameOf(0),
            JournalPage.nameOf(Long.MAX_VALUE),
            (_, page) -> {
              sizes.add(page.length());
              return true;
            });
    return sizes.build().sum();
  }
}
