package dev.keelson.server.state.journal;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.api.command.Command;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.machine.testing.SimulatedDisk;
import dev.keelson.server.state.auth.Client;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** What wrong clocks do to the times in the journal. */
class JournalTimesTest {
  private static final long NOW = Instant.parse("2026-01-01T00:00:00Z").toEpochMilli();
  private static final long HOUR = 3_600_000;
  private static final long YEAR = 365 * 24 * HOUR;
  private static final long SILENT = Long.MIN_VALUE;

  private final JournalMember member = new JournalMember(new SimulatedDisk(1), "m", -1);

  @AfterEach
  void close() {
    member.close();
  }

  private static Command.Builder put(Client client) {
    var put = PutRequest.newBuilder().setKey(copyFromUtf8("k"));
    return CommandWriter.set(Command.newBuilder().setPut(put), client);
  }

  private void write(long offset, boolean confirmed) {
    var command = put(Client.LOCAL).setTimeMillis(NOW + offset).setTimeUnconfirmed(!confirmed);
    member.apply(List.of(command.build()));
  }

  private void write(long... offsets) {
    Arrays.stream(offsets).forEach(offset -> write(offset, true));
  }

  private List<Long> times() {
    return member.read(
        journal ->
            LongStream.rangeClosed(2, member.store().revision())
                .mapToObj(revision -> journal.note(revision).orElseThrow())
                .map(note -> note.time().toEpochMilli() - NOW)
                .toList());
  }

  private static ClusterClock.Reading reading(long own, long... peers) {
    var times =
        Arrays.stream(peers)
            .mapToObj(peer -> peer == SILENT ? OptionalLong.empty() : OptionalLong.of(NOW + peer))
            .toList();
    var reading = new ClusterClock(() -> NOW + own, () -> times).now();
    return new ClusterClock.Reading(reading.millis() - NOW, reading.confirmed());
  }

  @Test
  void timesRecoverFromAClockInTheFutureAlsoAfterARestart() {
    write(0, YEAR, YEAR + 2 * HOUR);
    member.store().flush();
    member.crash();
    write(3 * HOUR, 3 * HOUR + 1);

    assertThat(times()).containsExactly(0L, 3 * HOUR, 3 * HOUR, 3 * HOUR, 3 * HOUR + 1);
  }

  @Test
  void timesRecoverIfTheFirstWriteWasInTheFuture() {
    write(YEAR, 5, 6);

    assertThat(times()).containsExactly(5L, 5L, 6L);
  }

  @Test
  void clockInThePastDoesNotChangeEarlierNotes() {
    write(0, HOUR, 2 * HOUR, 3 * HOUR, HOUR + 1, 1 - NOW);
    write(-YEAR, false);

    assertThat(times()).containsExactly(0L, HOUR, 2 * HOUR, 3 * HOUR, 3 * HOUR, 3 * HOUR, 3 * HOUR);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("dev.keelson.server.state.journal.JournalModelTest#seeds")
  void timesNeverDecreaseWithAnyClocks(long seed) {
    var random = new Random(seed);
    for (int i = 0; i < 150; i++) {
      write(
          i * HOUR + (random.nextInt(3) == 0 ? random.nextLong(-YEAR, YEAR) : 0),
          random.nextBoolean());
      assertThat(times()).isSorted();
    }
  }

  @Test
  void majorityOfClocksOverrulesTheMembersOwn() {
    assertThat(reading(YEAR, 10, 20)).isEqualTo(new ClusterClock.Reading(10, true));
    assertThat(reading(-YEAR, 10, 20)).isEqualTo(new ClusterClock.Reading(10, true));
    assertThat(reading(0, YEAR, 20)).isEqualTo(new ClusterClock.Reading(0, true));
    assertThat(reading(0)).isEqualTo(new ClusterClock.Reading(0, true));
  }

  @Test
  void withoutAMajorityTheEarlierTimeIsUsedUnconfirmed() {
    assertThat(reading(YEAR, 10, SILENT)).isEqualTo(new ClusterClock.Reading(10, false));
    assertThat(reading(0, YEAR, SILENT)).isEqualTo(new ClusterClock.Reading(0, false));
    assertThat(reading(0, SILENT, SILENT)).isEqualTo(new ClusterClock.Reading(0, false));
  }

  @Test
  void stepOfTheMembersOwnClockIsNoticedAtOnce() {
    var own = new AtomicLong(NOW);
    var clock =
        new ClusterClock(own::get, () -> List.of(OptionalLong.of(NOW), OptionalLong.of(NOW)));
    for (long step : List.of(0L, YEAR, -YEAR, 0L)) {
      own.set(NOW + step);
      assertThat(clock.now().millis()).isEqualTo(NOW);
    }
  }

  @Test
  void longNameIsShortenedAndNeverCountsAgainstTheRequestLimit() {
    var command = put(new Client("😀".repeat(10_000), "::1")).setTimeMillis(NOW);
    member.apply(List.of(command.build()));

    Note note = member.read(journal -> journal.note(2).orElseThrow());
    assertThat(note.writer())
        .isEqualTo(new Note.ByClient(new Client("😀".repeat(128) + "...", "::1")));
    assertThat(CommandWriter.sizeWithout(command.build()))
        .isEqualTo(command.clearWriter().build().getSerializedSize());
  }
}
