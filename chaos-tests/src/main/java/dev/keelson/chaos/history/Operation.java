package dev.keelson.chaos.history;

import java.util.Optional;

/**
 * A call and its answer.
 *
 * @param process the calling client, which makes one call at a time; a new number after an
 *     indefinite outcome
 * @param member the index of the member called; the number of members if a library chose one
 * @param returnNanos when the answer arrived, or the client gave up
 */
public record Operation(
    long id,
    int process,
    int member,
    Request request,
    long callNanos,
    long returnNanos,
    Outcome outcome)
    implements Item {

  public Operation {
    if (returnNanos < callNanos) {
      throw new IllegalArgumentException("an operation cannot return before it is called");
    }
  }

  @Override
  public long nanos() {
    return callNanos;
  }

  public boolean isOk() {
    return outcome instanceof Outcome.Ok;
  }

  public boolean isIndefinite() {
    return outcome instanceof Outcome.Indefinite;
  }

  /** The answer, if the call succeeded. */
  public Optional<Response> response() {
    return outcome instanceof Outcome.Ok ok ? Optional.of(ok.response()) : Optional.empty();
  }

  public Operation withOutcome(Outcome other) {
    return new Operation(id, process, member, request, callNanos, returnNanos, other);
  }

  public Operation withTimes(long call, long end) {
    return new Operation(id, process, member, request, call, end, outcome);
  }
}
