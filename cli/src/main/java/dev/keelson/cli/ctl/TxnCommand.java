package dev.keelson.cli.ctl;

import dev.keelson.api.etcdserverpb.KVGrpc;
import java.util.List;

/** {@code txn}: runs several operations atomically, if its comparisons are true. */
final class TxnCommand implements CtlCommand {
  @Override
  public String name() {
    return "txn";
  }

  @Override
  public String synopsis() {
    return "  (reads comparisons and requests from standard input)";
  }

  @Override
  public String summary() {
    return "run an atomic compare-and-update transaction";
  }

  @Override
  public List<Flag> flags() {
    return List.of(Flag.on("interactive", "prompt for each section").shortened("i"));
  }

  @Override
  public int run(Arguments arguments, Session session) throws CtlException {
    arguments.requireNoWords("txn command does not accept argument");
    boolean asks = arguments.isOn("interactive");
    var in = session.terminal().lines();
    var reader =
        new TxnReader(
            in,
            prompt -> {
              if (asks) {
                session.out().line(prompt);
                session.out().flush();
              } else {
                session.terminal().announceInput(prompt);
              }
            });
    var request = reader.read();
    var method = session.incremental(KVGrpc.getTxnMethod());
    var response = session.change(method, request);
    session.printer().txn(ResponseReader.txn(response));
    return 0;
  }
}
