package dev.keelson.cli.ctl;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.DeleteRangeRequest;
import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.etcdserverpb.RequestOp;
import dev.keelson.api.etcdserverpb.TxnRequest;
import dev.keelson.cli.ctl.print.RawText;
import dev.keelson.client.AccessDeniedException;
import dev.keelson.client.KeelsonException;
import dev.keelson.server.support.ShellCommand;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** {@code del}: deletes keys. */
final class DelCommand implements CtlCommand {
  private static final int SECONDS_TO_CANCEL = 2;

  private final Predicate<Terminal> isInteractive;

  DelCommand() {
    this(Prompt::isPossible);
  }

  DelCommand(Predicate<Terminal> isInteractive) {
    this.isInteractive = isInteractive;
  }

  @Override
  public String name() {
    return "del";
  }

  @Override
  public String synopsis() {
    return "KEY [RANGE_END]";
  }

  @Override
  public String summary() {
    return "delete a key or a range of keys";
  }

  @Override
  public List<Flag> flags() {
    return List.of(
        KeySpan.PREFIX,
        KeySpan.FROM_KEY,
        Flag.on("range", "delete a range without the two-second warning"),
        Flag.on("prev-kv", "print the deleted keys and values"));
  }

  @Override
  public int run(Arguments arguments, Session session) throws CtlException {
    DeleteRangeRequest request = request(arguments);
    if (arguments.words().size() > 1 && !arguments.isOn("range")) {
      warn(arguments.words(), session);
    }
    var method = session.incremental(KVGrpc.getDeleteRangeMethod());
    var response = session.change(method, request);
    var deleted = ResponseReader.delete(response);
    session.printer().delete(deleted);
    if (!request.getRangeEnd().isEmpty()
        && !session.call().isEtcds()
        && deleted.fields().getDeleted() > 0
        && isInteractive.test(session.terminal())
        && !FollowUp.isEtcd(session)) {
      ByteString prefix =
          FollowUp.mayBeRestricted(arguments)
              ? KeySpan.of(name(), arguments).enclosingPrefix()
              : ByteString.EMPTY;
      suggestUndo(deleted.fields().getHeader().getRevision(), prefix, session);
    }
    return 0;
  }

  /** An undo reads all keys with its prefix, which a restricted user may not be allowed to do. */
  private static void suggestUndo(long revision, ByteString prefix, Session session) {
    KeySpan span = KeySpan.prefixOrAll(prefix);
    var range = RangeRequest.newBuilder().setKey(span.key()).setRangeEnd(span.end());
    // The server checks the permissions of both branches, and does not run this one.
    var check = TxnRequest.newBuilder().addFailure(RequestOp.newBuilder().setRequestRange(range));
    try {
      var _ = session.read(KVGrpc.getTxnMethod(), check.build());
    } catch (KeelsonException | CtlException e) {
      if (e instanceof AccessDeniedException) {
        return;
      }
    }
    var undo = ShellCommand.of("keelson undo", Long.toString(revision));
    if (!prefix.isEmpty()) {
      undo = undo.with("--prefix=" + RawText.of(prefix));
    }
    session.terminal().say("To undo this delete: " + session.followUp().command(undo));
  }

  /** Warns about two keys, which mean a range: many users mean just these two keys. */
  private static void warn(List<String> ends, Session session) throws CtlException {
    session
        .terminal()
        .say(
            "Warning: Keys between \""
                + ends.get(0)
                + "\" and \""
                + ends.get(1)
                + "\" will be deleted. Please interrupt the command within next "
                + SECONDS_TO_CANCEL
                + " seconds to cancel. You can provide `--range` flag to avoid the delay.");
    try {
      TimeUnit.SECONDS.sleep(SECONDS_TO_CANCEL);
    } catch (InterruptedException e) {
      throw CtlException.interrupted();
    }
  }

  /**
   * The request of the command line; also used by transactions, whose operations are written like
   * commands.
   */
  static DeleteRangeRequest request(Arguments arguments) throws CtlException {
    KeySpan span = KeySpan.of("del", arguments);
    return DeleteRangeRequest.newBuilder()
        .setKey(span.key())
        .setRangeEnd(span.end())
        .setPrevKv(arguments.isOn("prev-kv"))
        .build();
  }
}
