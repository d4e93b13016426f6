package dev.keelson.cli.ctl;

import dev.keelson.cli.ctl.print.Format;
import dev.keelson.client.KeelsonException;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Common parts of the lease commands. */
interface LeaseCommand extends CtlCommand {
  @Override
  default List<Format> formats() {
    return List.of(Format.SIMPLE, Format.JSON, Format.FIELDS);
  }

  /** Waits for an answer. A connection that fails has its own exit code. */
  static <T> T await(Session session, CompletableFuture<T> answer) throws CtlException {
    try {
      return session.await(answer);
    } catch (KeelsonException e) {
      throw new CtlException(CtlException.BAD_CONNECTION, session.line(e));
    }
  }

  /** The lease id, which is the only argument. */
  static long id(String command, Arguments arguments) throws CtlException {
    return Ids.lease(arguments.onlyWord(command + " command needs lease ID as argument"));
  }
}
