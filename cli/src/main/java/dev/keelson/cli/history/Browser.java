package dev.keelson.cli.history;

import com.google.protobuf.ByteString;
import dev.keelson.api.inspect.InspectGrpc;
import dev.keelson.api.inspect.RevisionRequest;
import dev.keelson.api.inspect.ValueRequest;
import dev.keelson.api.inspect.ValueResponse;
import dev.keelson.api.status.EtcdError;
import dev.keelson.cli.ctl.Arguments;
import dev.keelson.cli.ctl.CtlException;
import dev.keelson.cli.ctl.Session;
import dev.keelson.cli.ctl.print.Escaped;
import dev.keelson.cli.ctl.print.Format;
import dev.keelson.cli.ctl.print.Output;
import dev.keelson.client.CompactedException;
import dev.keelson.client.KeelsonException;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.HashSet;
import java.util.Set;

/** What the history commands share in one run: calls, the time zone, and remarks for the user. */
final class Browser {
  static final String BACKUPS =
      "With backups, `keelson undo` and `keelson snapshot restore` can reach older revisions.";

  private final Arguments arguments;
  private final InspectClient client;
  private final ZonedDateTime now = ZonedDateTime.now(ZoneId.systemDefault());
  private final Set<String> said = new HashSet<>();
  private boolean masked;

  private Browser(Arguments arguments, InspectClient client) {
    this.arguments = arguments;
    this.client = client;
  }

  static Browser of(Arguments arguments, Session session) throws CtlException {
    return new Browser(
        arguments, new InspectClient(session, InspectClient.isLinearizable(arguments)));
  }

  static String historyIsCompacted(long compactRevision) {
    return "History before revision " + compactRevision + " is compacted. " + BACKUPS;
  }

  InspectClient client() {
    return client;
  }

  Output out() {
    return client.session().out();
  }

  boolean printsJson() {
    return client.session().settings().format() == Format.JSON;
  }

  ZonedDateTime now() {
    return now;
  }

  ZoneId zone() {
    return now.getZone();
  }

  /** Prints a remark to standard error, once. */
  void say(String remark) {
    if (said.add(remark)) {
      client.session().terminal().say(remark);
    }
  }

  /** Prints what the decoded text of a value omits, or why the value was not decoded. */
  void sayNote(ValueResponse value) {
    if (!value.getProblem().isEmpty() && !printsJson()) {
      say(Escaped.line(value.getProblem()));
    }
  }

  Moment moment(String flag) throws CtlException {
    return Moment.parse("--" + flag, arguments.text(flag), now);
  }

  /** The revision that a flag names; 0 without the flag. Reports how a time was understood. */
  long revision(String flag) throws CtlException {
    if (!arguments.isGiven(flag)) {
      return 0;
    }
    Moment moment = moment(flag);
    long revision = client.revisionAt(moment);
    if (moment instanceof Moment.Time(ZonedDateTime time)) {
      say("At " + Times.withZone(time) + ", the store was at revision " + revision + ".");
    }
    return revision;
  }

  /**
   * Rejects a revision above the limit. Such a number is often a time without its colon, and an
   * empty or complete list would be a wrong answer.
   */
  void rejectFuture(String flag, long highest, long current) throws CtlException {
    if (arguments.isGiven(flag)
        && moment(flag) instanceof Moment.Revision(long number)
        && number > highest) {
      throw CtlException.failed(
          "--%s=%d is a future revision: the store is at revision %d. Write a time as 14:05 or 10m"
              .formatted(flag, number, current));
    }
  }

  /** The first piece of a value. */
  ValueResponse valueStart(ByteString key, long revision, boolean decoded) throws CtlException {
    return piece(request(key, revision, decoded));
  }

  /** A whole value, decoded or as it is stored. A masked value has no stored bytes. */
  ValueResponse value(ByteString key, long revision, boolean decoded) throws CtlException {
    var request = request(key, revision, decoded);
    ValueResponse piece = piece(request);
    var whole = piece.toBuilder();
    request.setRevision(piece.getVersion().getRevision());
    while (piece.getNextOffset() != 0) {
      piece = piece(request.setOffset(piece.getNextOffset()));
      whole.setContent(whole.getContent().concat(piece.getContent()));
    }
    return whole.clearNextOffset().build();
  }

  private ValueRequest.Builder request(ByteString key, long revision, boolean decoded) {
    return ValueRequest.newBuilder()
        .setKey(key)
        .setRevision(revision)
        .setRendering(decoded ? ValueRequest.Rendering.AUTO : ValueRequest.Rendering.RAW)
        .setLinearizable(client.linearizable());
  }

  private ValueResponse piece(ValueRequest.Builder request) throws CtlException {
    boolean reveal = arguments.isOn(BrowseCommand.REVEAL.name());
    var method = reveal ? InspectGrpc.getRevealMethod() : InspectGrpc.getValueMethod();
    ValueResponse piece = client.call(method, request.build());
    masked |= piece.getMasked();
    return piece;
  }

  /** Prints the remedy if any value of this run was masked. */
  void mentionMasks() {
    if (masked) {
      say("Secret values are masked. Use --reveal to show them.");
    }
  }

  /** Adds the remedy to a failure, or throws the failure if there is none to add. */
  CtlException explain(KeelsonException failure) throws CtlException {
    boolean isFuture = EtcdError.FUTURE_REV.message().equals(failure.getMessage());
    if (failure instanceof CompactedException || isFuture) {
      var newest = RevisionRequest.newBuilder().setRevision(0).build();
      var store = client.call(InspectGrpc.getRevisionMethod(), newest);
      return CtlException.failed(
          isFuture
              ? "the revision is in the future: the store is at revision " + store.getRevision()
              : "the revision is compacted: the oldest readable revision is %d. %s"
                  .formatted(store.getCompactRevision(), BACKUPS));
    }
    return client.explain(failure);
  }
}
