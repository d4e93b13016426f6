package dev.keelson.bench.suite;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The output of {@code stall clients}. Times are milliseconds since the start of the fault. */
record StallLog(List<Observation> observations) {
  private static final Pattern LINE = Pattern.compile("(\\S+) (-?\\d+) (-?\\d+) (ok|\".*\")");

  /** A failed call counts with at least this latency, so failing fast does not lower a p99. */
  private static final double DEADLINE_MILLIS = 5_000;

  /** A call, a watch response, or the final state of a session. */
  record Observation(String kind, double began, double ended, boolean ok) {}

  static StallLog parse(List<String> lines) throws SuiteException {
    var observations = new ArrayList<Observation>();
    for (String line : lines) {
      var fields = LINE.matcher(line);
      if (!fields.matches()) {
        throw new SuiteException("unexpected output of the stall tool: " + line);
      }
      observations.add(
          new Observation(
              fields.group(1),
              Long.parseLong(fields.group(2)) / 1e3,
              Long.parseLong(fields.group(3)) / 1e3,
              fields.group(4).equals("ok")));
    }
    return new StallLog(observations);
  }

  private Stream<Observation> of(String kind) {
    return observations.stream().filter(one -> one.kind.equals(kind));
  }

  /** Of the calls that began in this time. */
  double p99Millis(double from, double until) {
    return Result.p99(
        of("call")
            .filter(call -> call.began >= from && call.began < until)
            .mapToDouble(call -> Math.max(call.ended - call.began, call.ok ? 0 : DEADLINE_MILLIS)));
  }

  /** Of the calls that began at this time or later. A count, because a share could round to 0. */
  long failedCalls(double from) {
    return of("call").filter(call -> call.began >= from && !call.ok).count();
  }

  /** The longest time without a response during the fault. An error ends the measurement. */
  double silenceMillis(String kind, double until) throws SuiteException {
    if (of(kind).noneMatch(one -> one.ok && one.ended < 0)
        || of(kind).anyMatch(one -> !one.ok && one.ended < 0)) {
      throw new SuiteException("the " + kind + " did not work before the fault");
    }
    double last = 0;
    double longest = 0;
    for (var response : of(kind).filter(one -> one.ended >= 0 && one.ended < until).toList()) {
      longest = Math.max(longest, response.ended - last);
      last = response.ended;
      if (!response.ok) {
        return longest;
      }
    }
    return Math.max(longest, until - last);
  }

  boolean survived(String session) throws SuiteException {
    return of(session)
        .findFirst()
        .orElseThrow(() -> new SuiteException("the stall tool did not report the " + session))
        .ok;
  }
}
