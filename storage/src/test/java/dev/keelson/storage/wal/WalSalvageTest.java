package dev.keelson.storage.wal;

import static dev.keelson.storage.wal.LogEntries.entries;
import static dev.keelson.storage.wal.WalSalvageOracleTest.stateOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.keelson.machine.disk.Disk;
import dev.keelson.machine.testing.SimulatedDisk;
import dev.keelson.machine.testing.Survival;
import dev.keelson.raft.Bytes;
import dev.keelson.raft.Entry;
import dev.keelson.raft.EntryType;
import dev.keelson.raft.HardState;
import dev.keelson.raft.LogPosition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which corruption a {@link StoppedLog} drops, and which it refuses. */
@Tag("DK-torn")
@Tag("safety")
class WalSalvageTest {
  private static final Path DIRECTORY = Path.of("/wal");
  private static final Path FIRST = DIRECTORY.resolve(new SegmentName(1, 1).fileName());
  private static final WalIdentity IDENTITY = new WalIdentity(0xc1, 0x1);
  private static final WalConfig CONFIG =
      WalConfig.DEFAULT.withSegmentBytes(4096).withAllocationBytes(512).withTailBytes(0);
  private static final HardState VOTED = new HardState(1, 0x77, 0);
  private static final int PAYLOAD = 16;
  private static final int ENTRY = RecordHeader.BYTES + PAYLOAD;
  private static final int APPEND = ENTRY + RecordHeader.BYTES + Long.BYTES;

  private final SimulatedDisk disk = new SimulatedDisk(1);
  private Wal wal;

  @BeforeEach
  void writeFourEntries() throws IOException {
    wal = Wal.open(disk, DIRECTORY, IDENTITY, CONFIG);
    for (int index = 1; index <= 4; index++) {
      wal.append(entries(1, index, index, PAYLOAD), VOTED);
      wal.sync();
    }
  }

  @Test
  void flippedBitLosesOnlyTheEntryWhosePayloadItHits() throws IOException {
    wal.append(List.of(), new HardState(2, 0x78, 4));
    wal.sync();
    LogState intact = LogState.of(wal);

    for (long bit = 0; bit < wal.writer().end() * 8; bit++) {
      long at = bit / 8 - SegmentHeader.BYTES;
      boolean isPayload =
          at < 4 * APPEND && at % APPEND >= RecordHeader.BYTES && at % APPEND < ENTRY;
      disk.flipBit(FIRST, bit);
      try (var log = read()) {
        assertThat(log.damage()).as("bit %d", bit).isPresent();
        assertThat(stateOf(log))
            .as("bit %d", bit)
            .isEqualTo(intact.release(isPayload ? at / APPEND + 1 : 0));
      }
      disk.flipBit(FIRST, bit);
    }
  }

  @Test
  void entryAfterErasedRecordsOfItsTermIsKept() throws IOException {
    erase(offsetOf(2), offsetOf(3));

    assertThat(stateOf(read()))
        .isEqualTo(new LogState(new LogPosition(1, 2), entries(1, 3, 4, PAYLOAD), VOTED));
  }

  @Test
  void erasedLastEntryIsRefusedAlthoughHardStatesFollow() throws IOException {
    wal.append(List.of(), new HardState(1, 0x77, 3));
    wal.sync();
    erase(offsetOf(4), offsetOf(4) + ENTRY);

    assertThatThrownBy(this::read).isInstanceOf(WalException.Corrupt.class);
  }

  @Test
  void erasedLastVoteIsRefused() throws IOException {
    erase(offsetOf(5) - Long.BYTES, offsetOf(5));

    assertThatThrownBy(this::read).isInstanceOf(WalException.Corrupt.class);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, ENTRY})
  void tornWriteAfterCorruptionIsDiscarded(int tornAt) throws IOException {
    wal.append(entries(2, 5, 5, PAYLOAD), new HardState(2, 0x78, 0));
    wal.append(entries(2, 6, 6, PAYLOAD), new HardState(2, 0x78, 0));
    erase(offsetOf(5) + tornAt, offsetOf(6));
    erase(offsetOf(2), offsetOf(3));

    assertThat(stateOf(read()))
        .isEqualTo(new LogState(new LogPosition(1, 2), entries(1, 3, 4, PAYLOAD), VOTED));
  }

  @Test
  void corruptionThatReachesIntoATornWriteIsRefused() throws IOException {
    wal.append(entries(1, 5, 5, PAYLOAD), VOTED);
    wal.append(entries(1, 6, 6, PAYLOAD), VOTED);
    erase(offsetOf(4), offsetOf(6));

    assertThatThrownBy(this::read).isInstanceOf(WalException.Corrupt.class);
  }

  @ParameterizedTest(name = "synced: {0}")
  @ValueSource(booleans = {false, true})
  void recordsInsideAValueAreNotReplayed(boolean isSynced) throws IOException {
    int at = offsetOf(5) + RecordHeader.BYTES;
    var codec = new RecordCodec(IDENTITY, 1);
    var value = ByteBuffer.allocate(4 * RecordHeader.BYTES + 2 * Long.BYTES);
    int chain = 0;
    for (int index = 5; index <= 6; index++) {
      int durableEnd = at + value.position();
      chain =
          codec
              .begin(RecordType.ENTRY, EntryType.COMMAND.number(), index, 9)
              .end(durableEnd, chain, durableEnd);
      value.put(codec.headerBytes(), 0, RecordHeader.BYTES);
      codec.begin(RecordType.HARD_STATE, 0, 0, 9).payload(Bytes.wrap(new byte[Long.BYTES]));
      chain = codec.end(at + value.position(), chain, durableEnd);
      value.put(codec.headerBytes(), 0, RecordHeader.BYTES).putLong(0);
    }
    wal.append(List.of(new Entry(1, 5, EntryType.COMMAND, Bytes.wrap(value.array()))), VOTED);
    wal.append(entries(1, 6, 6, PAYLOAD), VOTED);
    if (isSynced) {
      wal.sync();
    }
    erase(offsetOf(5), at);

    if (isSynced) {
      assertThat(stateOf(read()))
          .isEqualTo(new LogState(new LogPosition(1, 5), entries(1, 6, 6, PAYLOAD), VOTED));
    } else {
      assertThatThrownBy(this::read).isInstanceOf(WalException.Corrupt.class);
    }
  }

  @Test
  void corruptLogIsNotOpenedForWritingWithoutAStoreAtItsBase() throws IOException {
    erase(offsetOf(2), offsetOf(3));
    var log = read();

    assertThatThrownBy(log::openForWriting).isSameAs(log.damage().orElseThrow());
    assertThatThrownBy(() -> log.openForWriting(new LogPosition(1, 1)))
        .isSameAs(log.damage().orElseThrow());
    assertThatThrownBy(() -> Wal.open(disk, DIRECTORY, IDENTITY, CONFIG))
        .isInstanceOf(WalException.Corrupt.class);
  }

  @Test
  void readErrorIsNotCorruption() throws IOException {
    wal.writer().roll();
    disk.failReads(FIRST::equals);

    assertThatThrownBy(this::read)
        .isInstanceOf(IOException.class)
        .isNotInstanceOf(WalException.class);
  }

  @ParameterizedTest
  @ValueSource(strings = {"erased", "truncated", "deleted", "unreadable"})
  void rollAndReleaseRemoveABadSegment(String fault) throws IOException {
    switch (fault) {
      case "erased" -> erase(0, offsetOf(5));
      case "truncated" -> {
        try (var file = disk.open(FIRST, Disk.Mode.WRITE)) {
          file.truncate(10);
        }
      }
      case "deleted" -> disk.delete(FIRST);
      default -> disk.failReads(FIRST::equals);
    }
    wal.writer().roll();
    wal.writer().roll();
    wal.append(entries(1, 5, 5, PAYLOAD), VOTED);
    wal.sync();
    var expected = new LogState(new LogPosition(1, 4), entries(1, 5, 5, PAYLOAD), VOTED);
    if (!fault.equals("unreadable")) {
      assertThat(stateOf(read())).isEqualTo(expected);
    }

    wal.release(4);

    disk.powerLoss(Survival.NOTHING);
    assertThat(SegmentList.names(disk, DIRECTORY)).containsExactly(new SegmentName(3, 5));
    assertThat(read().damage()).isEmpty();
    assertThat(stateOf(read())).isEqualTo(expected);
  }

  @Test
  void releaseAfterARollRemovesSegmentsThatBeganAtAHigherIndex() throws IOException {
    wal.writer().roll();
    wal.append(entries(2, 2, 2, PAYLOAD), new HardState(2, 0, 2));
    wal.writer().roll();

    wal.release(2);

    assertThat(SegmentList.names(disk, DIRECTORY)).containsExactly(new SegmentName(3, 3));
  }

  private StoppedLog read() throws IOException {
    return StoppedLog.open(disk, DIRECTORY, IDENTITY, CONFIG);
  }

  private static int offsetOf(int index) {
    return SegmentHeader.BYTES + (index - 1) * APPEND;
  }

  private void erase(int from, int to) throws IOException {
    try (var file = disk.open(FIRST, Disk.Mode.WRITE)) {
      file.write(ByteBuffer.allocate(to - from), from);
    }
  }
}
