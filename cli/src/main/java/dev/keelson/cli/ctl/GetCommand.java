package dev.keelson.cli.ctl;

import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.etcdserverpb.RangeRequest.SortOrder;
import dev.keelson.api.etcdserverpb.RangeRequest.SortTarget;
import dev.keelson.api.status.EtcdError;
import dev.keelson.cli.ctl.print.Format;
import dev.keelson.cli.history.InspectedGet;
import dev.keelson.client.InvalidRequestException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** {@code get}: reads keys. */
final class GetCommand implements CtlCommand {
  /** Whether it has the flags that etcdctl lacks. */
  private final boolean extended;

  GetCommand() {
    this(false);
  }

  GetCommand(boolean extended) {
    this.extended = extended;
  }

  @Override
  public String name() {
    return "get";
  }

  @Override
  public String synopsis() {
    return "KEY [RANGE_END]";
  }

  @Override
  public String summary() {
    return "get a key or a range of keys";
  }

  @Override
  public List<Flag> flags() {
    var flags = new ArrayList<>(etcdctlFlags());
    if (extended) {
      flags.add(
          Flag.text("at", "", "read at this time, such as 14:05 or 10m, or at this revision"));
      flags.add(Flag.on("decode", "decode JSON, CBOR and Kubernetes objects"));
      flags.add(Flag.on("reveal", "with --at or --decode, show Secrets and other masked values"));
    }
    return flags;
  }

  private static List<Flag> etcdctlFlags() {
    return List.of(
        KeySpan.PREFIX,
        KeySpan.FROM_KEY,
        Flag.number("rev", 0, "read at this revision; 0 means the latest"),
        Flag.number("limit", 0, "maximum number of keys; 0 means no limit"),
        Flag.text("order", "", "sort order: ASCEND or DESCEND"),
        Flag.text("sort-by", "", "sort field: CREATE, KEY, MODIFY, VALUE or VERSION"),
        Flag.on("keys-only", "print only the keys"),
        Flag.on("count-only", "print only the number of keys; requires --write-out=fields"),
        Flag.on("print-value-only", "print only the values; requires --write-out=simple"),
        Flag.text("consistency", "l", "l for linearizable, s for serializable (may be stale)"),
        Flag.number("min-create-rev", 0, "only keys created at this revision or later"),
        Flag.number("max-create-rev", 0, "only keys created at this revision or earlier"),
        Flag.number("min-mod-rev", 0, "only keys modified at this revision or later"),
        Flag.number("max-mod-rev", 0, "only keys modified at this revision or earlier"),
        Flag.on("stream", "use the RangeStream call, which has no limit of 2 GiB"));
  }

  @Override
  public int run(Arguments arguments, Session session) throws CtlException {
    RangeRequest request = request(arguments);
    if (session.call().isEtcdctl()) {
      refuseContradictions(request);
    }
    Format format = session.settings().format();
    boolean valuesOnly = arguments.isOn("print-value-only");
    if (valuesOnly && format != Format.SIMPLE) {
      throw CtlException.badArgs("print-value-only is only for `--write-out=simple`");
    }
    if (request.getCountOnly() && format != Format.FIELDS) {
      throw CtlException.badArgs("--count-only is only for `--write-out=fields`");
    }
    if (extended && (arguments.isGiven("at") || arguments.isOn("decode"))) {
      InspectedGet.run(request, arguments, session);
      return 0;
    }
    if (arguments.isOn("stream")) {
      StreamedRange.print(request, valuesOnly, session);
      return 0;
    }
    var raw = session.client().raw();
    var method = session.incremental(KVGrpc.getRangeMethod());
    var answer =
        request.getSerializable() ? raw.readLocally(method, request) : raw.read(method, request);
    try {
      session.printer().range(ResponseReader.range(session.await(answer)), valuesOnly);
    } catch (InvalidRequestException e) {
      // A member of an earlier release refuses a large range, but can stream it in key order.
      if (!EtcdError.ANSWER_TOO_LARGE.message().equals(e.getMessage()) || !isPlain(request)) {
        throw e;
      }
      StreamedRange.print(request, valuesOnly, session);
    }
    return 0;
  }

  /** As etcdctl does; a server answers them, with nothing or with a count. */
  private static void refuseContradictions(RangeRequest request) throws CtlException {
    if (request.getKeysOnly() && request.getCountOnly()) {
      throw CtlException.badArgs(
          "`--keys-only` and `--count-only` cannot be set at the same time, choose one");
    }
    requireOrder("CreateRev", request.getMinCreateRevision(), request.getMaxCreateRevision());
    requireOrder("ModRev", request.getMinModRevision(), request.getMaxModRevision());
  }

  private static void requireOrder(String what, long min, long max) throws CtlException {
    if (max > 0 && min > max) {
      throw new CtlException(
          CtlException.BAD_FEATURE,
          "getMin" + what + "(=" + min + ") > getMax" + what + "(=" + max + ")");
    }
  }

  /** Whether the request has no filter and asks for the order of the keys. */
  private static boolean isPlain(RangeRequest request) {
    return request.getSortTarget() == SortTarget.KEY
        && request.getSortOrder() != SortOrder.DESCEND
        && (request.getMinCreateRevision()
                | request.getMaxCreateRevision()
                | request.getMinModRevision()
                | request.getMaxModRevision())
            == 0;
  }

  /**
   * The request of the command line; also used by transactions, whose operations are written like
   * commands.
   */
  static RangeRequest request(Arguments arguments) throws CtlException {
    KeySpan span = KeySpan.of("get", arguments);
    return RangeRequest.newBuilder()
        .setKey(span.key())
        .setRangeEnd(span.end())
        .setRevision(arguments.number("rev"))
        .setLimit(arguments.number("limit"))
        .setSortOrder(order(arguments.text("order")))
        .setSortTarget(target(arguments.text("sort-by")))
        .setKeysOnly(arguments.isOn("keys-only"))
        .setCountOnly(arguments.isOn("count-only"))
        .setSerializable(isSerializable(arguments.text("consistency")))
        .setMinCreateRevision(arguments.number("min-create-rev"))
        .setMaxCreateRevision(arguments.number("max-create-rev"))
        .setMinModRevision(arguments.number("min-mod-rev"))
        .setMaxModRevision(arguments.number("max-mod-rev"))
        .build();
  }

  private static SortOrder order(String text) throws CtlException {
    return switch (text.toUpperCase(Locale.ROOT)) {
      case "" -> SortOrder.NONE;
      case "ASCEND" -> SortOrder.ASCEND;
      case "DESCEND" -> SortOrder.DESCEND;
      default -> throw new CtlException(CtlException.BAD_FEATURE, "bad sort order " + text);
    };
  }

  private static SortTarget target(String text) throws CtlException {
    return switch (text.toUpperCase(Locale.ROOT)) {
      case "", "KEY" -> SortTarget.KEY;
      case "CREATE" -> SortTarget.CREATE;
      case "MODIFY" -> SortTarget.MOD;
      case "VALUE" -> SortTarget.VALUE;
      case "VERSION" -> SortTarget.VERSION;
      default -> throw new CtlException(CtlException.BAD_FEATURE, "bad sort target " + text);
    };
  }

  static boolean isSerializable(String consistency) throws CtlException {
    return switch (consistency) {
      case "l" -> false;
      case "s" -> true;
      default ->
          throw new CtlException(
              CtlException.BAD_FEATURE, "unknown consistency flag \"" + consistency + "\"");
    };
  }
}
