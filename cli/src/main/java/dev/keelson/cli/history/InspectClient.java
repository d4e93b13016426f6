package dev.keelson.cli.history;

import dev.keelson.api.inspect.InspectGrpc;
import dev.keelson.api.inspect.RevisionRequest;
import dev.keelson.api.inspect.RevisionResponse;
import dev.keelson.cli.ctl.Arguments;
import dev.keelson.cli.ctl.CtlException;
import dev.keelson.cli.ctl.Flag;
import dev.keelson.cli.ctl.Session;
import dev.keelson.client.KeelsonException;
import dev.keelson.client.UnavailableException;
import dev.keelson.client.UnsupportedException;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.time.Instant;
import java.time.ZonedDateTime;

/**
 * Calls the Inspect service for a command.
 *
 * @param linearizable whether the requests are, and therefore need a member that has a leader
 */
public record InspectClient(Session session, boolean linearizable) {
  /** How far a time may be ahead of this machine's clock, which may be slow. */
  private static final Duration CLOCK_SKEW = Duration.ofMinutes(1);

  public static final Flag CONSISTENCY =
      Flag.text(
          "consistency", "l", "l for linearizable, s for serializable (works without a majority)");

  /** Reads {@link #CONSISTENCY}. */
  public static boolean isLinearizable(Arguments arguments) throws CtlException {
    String consistency = arguments.text(CONSISTENCY.name());
    if (!consistency.equals("l") && !consistency.equals("s")) {
      throw new CtlException(CtlException.BAD_FEATURE, "--consistency must be l or s");
    }
    return consistency.equals("l");
  }

  /** Names the flag for reading without a majority, or throws any other failure. */
  public CtlException explain(KeelsonException failure) {
    if (failure instanceof UnavailableException && linearizable) {
      return CtlException.failed(
          session.line(failure) + ". To read one member's data, use --consistency=s");
    }
    throw failure;
  }

  /** Sends a request. In a cluster with older members, it finds one that has the service. */
  public <Q, R> R call(MethodDescriptor<Q, R> method, Q request) throws CtlException {
    try {
      return send(session, method, request);
    } catch (UnsupportedException e) {
      return callEach(method, request);
    }
  }

  private <Q, R> R callEach(MethodDescriptor<Q, R> method, Q request) throws CtlException {
    var endpoints = session.settings().endpoints();
    for (int i = 0; endpoints.size() > 1 && i < endpoints.size(); i++) {
      try (var single = session.at(endpoints.subList(i, i + 1))) {
        return send(single, method, request);
      } catch (UnsupportedException | CtlException e) {
        // An older member, or one that is down: try the next.
      }
    }
    throw CtlException.failed(
        "the server does not support this command, because it is etcd or an older version of"
            + " Keelson: upgrade a member, and include it in --endpoints");
  }

  private <Q, R> R send(Session to, MethodDescriptor<Q, R> method, Q request) throws CtlException {
    return linearizable ? to.read(method, request) : to.readLocally(method, request);
  }

  /**
   * The revision that was current at a moment. It may be compacted.
   *
   * @throws CtlException if the moment is in the future, or the revision at that time is unknown
   */
  public long revisionAt(Moment moment) throws CtlException {
    return switch (moment) {
      case Moment.Revision(long number) -> number;
      case Moment.Time(ZonedDateTime time) -> {
        if (time.toInstant().isAfter(Instant.now().plus(CLOCK_SKEW))) {
          throw CtlException.badArgs(Times.withZone(time) + " is in the future");
        }
        RevisionResponse found = lookUp(time);
        if (found.getRevision() == 0) {
          throw CtlException.failed(unknownTime(time, found));
        }
        yield found.getRevision();
      }
    };
  }

  /** As {@link #revisionAt}, but any time is accepted. The revision is 0 if it is unknown. */
  public RevisionResponse lookUp(ZonedDateTime time) throws CtlException {
    return call(
        InspectGrpc.getRevisionMethod(),
        RevisionRequest.newBuilder()
            .setTimeMillis(time.toInstant().toEpochMilli())
            .setLinearizable(linearizable)
            .build());
  }

  private static String unknownTime(ZonedDateTime time, RevisionResponse found) {
    return ("the revision at %s is unknown, because revisions %d to %d have no recorded time:"
            + " use a revision instead, which `keelson log` shows")
        .formatted(
            Times.withZone(time), found.getEarliestRevision() + 1, found.getLatestRevision());
  }
}
