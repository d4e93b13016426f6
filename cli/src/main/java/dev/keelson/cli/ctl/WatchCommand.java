package dev.keelson.cli.ctl;

import dev.keelson.api.etcdserverpb.WatchCreateRequest;
import java.util.List;

/** {@code watch}: prints changes as they happen, until it is interrupted. */
final class WatchCommand implements CtlCommand {
  private static final Flag INTERACTIVE =
      Flag.on("interactive", "read watch requests from standard input, one per line")
          .shortened("i");

  /** The flags of one watch. */
  static final List<Flag> FLAGS =
      List.of(
          KeySpan.PREFIX,
          KeySpan.FROM_KEY,
          Flag.number("rev", 0, "start at this revision; 0 watches only new changes"),
          Flag.on("prev-kv", "also print the previous keys and values"),
          Flag.on("progress-notify", "print periodic progress notifications while no keys change"),
          INTERACTIVE);

  @Override
  public String name() {
    return "watch";
  }

  @Override
  public String synopsis() {
    return "KEY [RANGE_END] [-- PROGRAM ARGUMENT...]   (runs the program for each change)";
  }

  @Override
  public String summary() {
    return "watch a key or a range of keys for changes";
  }

  @Override
  public List<Flag> flags() {
    return FLAGS;
  }

  @Override
  public int run(Arguments arguments, Session session) throws CtlException {
    session.terminateOnSignal();
    try {
      if (arguments.isOn(INTERACTIVE.name())) {
        throw new WatchConsole(session).run();
      }
      List<String> program = arguments.wordsAfterDashes();
      var printer = new ChangePrinter(session);
      new Changes(session, request(arguments, session.call()))
          .deliverTo(response -> printer.take(response, program));
      throw new CtlException(CtlException.INTERRUPTED, "watch is canceled by the server");
    } catch (InterruptedException e) {
      throw new CtlException(CtlException.INTERRUPTED, "interrupted");
    }
  }

  /** The watch of a line; its keys may also be variables of the environment. */
  static WatchCreateRequest request(Arguments arguments, Invocation call) throws CtlException {
    KeySpan span = KeySpan.of("watch", keys(arguments.wordsBeforeDashes(), call), arguments);
    return WatchCreateRequest.newBuilder()
        .setKey(span.key())
        .setRangeEnd(span.end())
        .setStartRevision(arguments.number("rev"))
        .setPrevKv(arguments.isOn("prev-kv"))
        .setProgressNotify(arguments.isOn("progress-notify"))
        .build();
  }

  private static List<String> keys(List<String> words, Invocation call) throws CtlException {
    String key = RawArguments.variable(Variables.WATCH_KEY, call.environment());
    String end = RawArguments.variable(Variables.WATCH_RANGE_END, call.environment());
    if (key.isEmpty() && !end.isEmpty()) {
      throw CtlException.badArgs(
          Variables.WATCH_KEY + " is empty but got " + Variables.WATCH_RANGE_END + "=" + end);
    }
    if (!key.isEmpty() && !words.isEmpty()) {
      throw CtlException.badArgs(
          "bad number of arguments: " + Variables.WATCH_KEY + " already specifies a key");
    }
    if (key.isEmpty() && (words.isEmpty() || words.size() > 2)) {
      throw CtlException.badArgs(
          call.isEtcdctl() ? "bad number of arguments" : "watch command needs a key");
    }
    return key.isEmpty() ? words : end.isEmpty() ? List.of(key) : List.of(key, end);
  }
}
