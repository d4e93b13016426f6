package dev.keelson.cli.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.keelson.api.inspect.Origin;
import dev.keelson.cli.ctl.CtlException;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class MomentTest {
  private static final ZoneId BERLIN = ZoneId.of("Europe/Berlin");
  private static final String NOW = "2026-12-26T15:00:00Z";

  private static Moment parse(String text, String now) throws CtlException {
    return Moment.parse("--at", text, Instant.parse(now).atZone(BERLIN));
  }

  private static Instant instant(String text, String now) throws CtlException {
    return ((Moment.Time) parse(text, now)).time().toInstant();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          14:05                               | 2026-12-26T13:05:00Z
          9:05                                | 2026-12-26T08:05:00Z
          14:05:30.25                         | 2026-12-26T13:05:30.250Z
          16:00                               | 2026-12-26T15:00:00Z
          16:01                               | 2026-12-25T15:01:00Z
          2:05pm                              | 2026-12-26T13:05:00Z
          2 PM                                | 2026-12-26T13:00:00Z
          12:30 am                            | 2026-12-25T23:30:00Z
          14:05Z                              | 2026-12-26T14:05:00Z
          15:30 utc                           | 2026-12-25T15:30:00Z
          9:05 America/New_York               | 2026-12-26T14:05:00Z
          00:00 +09:00                        | 2026-12-26T15:00:00Z
          yesterday 14:05                     | 2026-12-25T13:05:00Z
          Yesterday at 2pm                    | 2026-12-25T13:00:00Z
          today                               | 2026-12-25T23:00:00Z
          now                                 | 2026-12-26T15:00:00Z
          10m                                 | 2026-12-26T14:50:00Z
          -10m                                | 2026-12-26T14:50:00Z
          10 minutes ago                      | 2026-12-26T14:50:00Z
          1h30m                               | 2026-12-26T13:30:00Z
          1h 30min                            | 2026-12-26T13:30:00Z
          1.5H                                | 2026-12-26T13:30:00Z
          2d                                  | 2026-12-24T15:00:00Z
          1w                                  | 2026-12-19T15:00:00Z
          2026-12-26                          | 2026-12-25T23:00:00Z
          2026-12-26 14:05                    | 2026-12-26T13:05:00Z
          2026-07-01  14:05                   | 2026-07-01T12:05:00Z
          2026/7/1 14:05:09,120               | 2026-07-01T12:05:09.120Z
          2026-12-26T14:05                    | 2026-12-26T13:05:00Z
          2026-12-26t14:05:00z                | 2026-12-26T14:05:00Z
          2026-12-26T14:05:00.123456789-05:30 | 2026-12-26T19:35:00.123456789Z
          2026-12-26 14:05:00 +0100 CET       | 2026-12-26T13:05:00Z
          2026-12-26 14:05 UTC+2              | 2026-12-26T12:05:00Z
          2026-10-25 02:30+01:00              | 2026-10-25T01:30:00Z
          @1798297200                         | 2026-12-26T15:00:00Z
          """)
  void acceptsTimesAsPeopleTypeThem(String text, Instant expected) throws CtlException {
    assertThat(instant(text, NOW)).isEqualTo(expected);
  }

  @Test
  void digitsAreRevisions() throws CtlException {
    assertThat(parse(" 1405 ", NOW)).isEqualTo(new Moment.Revision(1405));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ''                    | such as 14:05, 10m
          soon                  | such as 14:05, 10m
          14.05                 | such as 14:05, 10m
          12/26/2026            | such as 14:05, 10m
          10 months             | such as 14:05, 10m
          0                     | between 1 and
          -3                    | between 1 and
          9999999999999999999   | between 1 and
          999999999999w         | at most 100 years
          25:00                 | does not exist
          2026-02-30            | does not exist
          14:05pm               | between 1 and 12
          14:05 CST             | unknown time zone CST
          14:05 +25:00          | unknown time zone
          2026-03-29 02:30      | the clocks were set forward
          2026-10-25 02:30      | use 2026-10-25T02:30+02:00 or 2026-10-25T02:30+01:00
          """)
  void refusesOtherTextWithTheReason(String text, String reason) {
    assertThatThrownBy(() -> parse(text, NOW))
        .isInstanceOf(CtlException.class)
        .hasMessageStartingWith("--at=" + text + ": ")
        .hasMessageContaining(reason);
  }

  @Test
  void repeatedTimeOfDayIsUnambiguousUntilItsSecondOccurrence() throws CtlException {
    assertThat(instant("02:30", "2026-10-25T01:10:00Z")).isEqualTo("2026-10-25T00:30:00Z");
    assertThatThrownBy(() -> parse("02:30", "2026-10-25T01:40:00Z")).hasMessageContaining("twice");
  }

  @Test
  void periodThatBeganTodayMayEndLaterToday() throws CtlException {
    ZonedDateTime now = Instant.parse(NOW).atZone(BERLIN);

    assertThat(LogCommand.laterToday("16:30", parse("15:00", NOW), now))
        .contains(parse("today 16:30", NOW));
    assertThat(LogCommand.laterToday("16:30", parse("17:00", NOW), now)).isEmpty();
    assertThat(LogCommand.laterToday("2h", parse("15:00", NOW), now)).isEmpty();
  }

  @Test
  void agesAreElapsedTimeAndTimesOfDayFollowTheCalendar() throws CtlException {
    String now = "2026-10-25T11:00:00Z";
    assertThat(instant("1d", now)).isEqualTo("2026-10-24T11:00:00Z");
    assertThat(instant("14:00", now)).isEqualTo("2026-10-24T12:00:00Z");
  }

  @ParameterizedTest
  @ValueSource(strings = {"Europe/Berlin", "Europe/London", "UTC", "Etc/UTC", "+05:30"})
  void printedTimesAreAccepted(String zone) throws CtlException {
    ZonedDateTime now = Instant.parse(NOW).atZone(ZoneId.of(zone));
    for (String text : new String[] {"2026-10-25T00:30:00.007Z", "2026-10-25T01:30:00Z", NOW}) {
      ZonedDateTime time = Instant.parse(text).atZone(now.getZone());
      var origin = Origin.newBuilder().setTimeMillis(time.toInstant().toEpochMilli()).build();
      for (String printed :
          new String[] {
            Times.withZone(time), Times.rfc3339(time), Times.local(origin, now.getZone())
          }) {
        assertThat(((Moment.Time) Moment.parse("--at", printed, now)).time()).isEqualTo(time);
      }
    }
  }
}
