package dev.keelson.cli.ctl;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.cli.ctl.print.RawText;
import java.util.List;

/** {@code put}: sets a key. */
final class PutCommand implements CtlCommand {
  @Override
  public String name() {
    return "put";
  }

  @Override
  public String synopsis() {
    return "KEY [VALUE]   (reads the value from standard input if VALUE is omitted)";
  }

  @Override
  public String summary() {
    return "set the value of a key";
  }

  @Override
  public List<Flag> flags() {
    return List.of(
        Flag.text("lease", "0", "ID of the lease to attach the key to, in hexadecimal"),
        Flag.on("prev-kv", "print the previous key and value"),
        Flag.on("ignore-value", "keep the key's current value"),
        Flag.on("ignore-lease", "keep the key's current lease"));
  }

  @Override
  public int run(Arguments arguments, Session session) throws CtlException {
    PutRequest request = request(arguments, () -> typed(session.terminal()));
    var answer = session.change(KVGrpc.getPutMethod(), request);
    session.printer().put(answer);
    return 0;
  }

  /** Provides a value that is not on the command line. */
  @FunctionalInterface
  interface ValueSource {
    ByteString read() throws CtlException;
  }

  /**
   * The request of the command line; also used by transactions, whose operations are written like
   * commands.
   */
  static PutRequest request(Arguments arguments, ValueSource elsewhere) throws CtlException {
    List<String> words = arguments.words();
    boolean keepValue = arguments.isOn("ignore-value");
    if (words.isEmpty()) {
      throw missing();
    }
    if (words.size() > 2) {
      throw CtlException.badArgs("too many arguments: a value with spaces needs quotes");
    }
    if (keepValue && words.size() > 1) {
      throw CtlException.badArgs("put command needs only 1 argument when 'ignore-value' is set");
    }
    var request =
        PutRequest.newBuilder()
            .setKey(RawText.bytes(words.getFirst()))
            .setLease(Ids.lease(arguments.text("lease")))
            .setPrevKv(arguments.isOn("prev-kv"))
            .setIgnoreValue(keepValue)
            .setIgnoreLease(arguments.isOn("ignore-lease"));
    if (!keepValue) {
      request.setValue(words.size() > 1 ? RawText.bytes(words.get(1)) : elsewhere.read());
    }
    return request.build();
  }

  private static ByteString typed(Terminal terminal) throws CtlException {
    terminal.announceInput("Enter the value, then press Ctrl-D:");
    byte[] input = terminal.input();
    if (input.length == 0) {
      throw missing();
    }
    return ByteString.copyFrom(input);
  }

  private static CtlException missing() {
    return CtlException.badArgs("put command needs 1 argument and input from stdin or 2 arguments");
  }
}
