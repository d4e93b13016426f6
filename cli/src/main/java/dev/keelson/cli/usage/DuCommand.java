package dev.keelson.cli.usage;

import com.google.protobuf.ByteString;
import dev.keelson.api.inspect.InspectGrpc;
import dev.keelson.api.usage.Space;
import dev.keelson.api.usage.UsageRequest;
import dev.keelson.api.usage.UsageResponse;
import dev.keelson.cli.ctl.Arguments;
import dev.keelson.cli.ctl.CtlCommand;
import dev.keelson.cli.ctl.CtlException;
import dev.keelson.cli.ctl.Flag;
import dev.keelson.cli.ctl.RowLimit;
import dev.keelson.cli.ctl.Session;
import dev.keelson.cli.ctl.print.Format;
import dev.keelson.cli.ctl.print.RawText;
import dev.keelson.cli.history.InspectClient;
import dev.keelson.client.KeelsonException;
import dev.keelson.server.maintenance.usage.Breakdown;
import java.io.File;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** {@code du}: the keys and bytes under each child of a prefix, in a cluster or a snapshot file. */
public final class DuCommand implements CtlCommand {
  private static final Flag SNAPSHOT =
      Flag.text("snapshot", "", "read this snapshot file of etcd or Keelson instead of a cluster");
  private static final Flag LIMIT =
      Flag.number(
          "limit",
          Breakdown.DEFAULT_LIMIT,
          "number of child prefixes to list, up to 1000; 0 for all, in key order");

  private static final Flag KEYS =
      Flag.on("keys", "also list the 20 largest and the 20 most rewritten keys");
  private static final Flag CACHED =
      Flag.on(
          "cached", "the same as --consistency=s: accept the figures of the last background scan");

  private static final ByteString SLASH = ByteString.copyFromUtf8("/");
  private static final int HEAP_SHARE = 3;

  @Override
  public String name() {
    return "du";
  }

  @Override
  public String synopsis() {
    return "[PREFIX]";
  }

  @Override
  public String summary() {
    return "show keys, bytes and growth for each child of a prefix";
  }

  @Override
  public List<Flag> flags() {
    return List.of(SNAPSHOT, LIMIT, RowLimit.ALL, KEYS, InspectClient.CONSISTENCY, CACHED);
  }

  @Override
  public List<Format> formats() {
    return List.of(Format.SIMPLE, Format.JSON, Format.TABLE);
  }

  @Override
  public int run(Arguments arguments, Session session) throws CtlException {
    var request = request(arguments);
    String word = RawText.of(request.getPrefix());
    boolean fromFile = arguments.isGiven(SNAPSHOT.name());
    if (!fromFile && RawText.isAscii(word) && new File(word).isFile()) {
      session
          .terminal()
          .say("Note: the argument is a key prefix. To read a file, use du --snapshot FILE.");
    }
    var usage = read(request, arguments, session);
    var below = request.getPrefix().concat(SLASH);
    if (isOnlyChild(below, usage)) {
      usage = read(request.toBuilder().setPrefix(below).build(), arguments, session);
    }
    var report = new DuReport(usage, fromFile, request.getKeys());
    if (session.settings().format() == Format.JSON) {
      session.out().line(report.json());
    } else {
      report.lines().forEach(session.out()::escapedLine);
      if (DuReport.bytes(usage.getTotal()) == 0) {
        session.out().flush();
        likelyMistake(word).ifPresent(note -> session.terminal().say("Note: " + note));
      }
    }
    return 0;
  }

  /** Why a prefix may have no keys. */
  private static Optional<String> likelyMistake(String prefix) {
    if (prefix.contains("*")) {
      return Optional.of("* is not a wildcard in du. Use the prefix before it.");
    }
    if (prefix.contains("\\")) {
      return Optional.of("du does not decode escapes. In Bash, write the prefix as $'/a\\xff/'.");
    }
    return prefix.isEmpty() || prefix.startsWith("/")
        ? Optional.empty()
        : Optional.of("the prefix does not start with a slash. Add one if your keys do.");
  }

  private static UsageRequest request(Arguments arguments) throws CtlException {
    if (arguments.words().size() > 1) {
      throw CtlException.badArgs("du takes at most one prefix");
    }
    long limit = RowLimit.of(arguments);
    boolean all = limit == Long.MAX_VALUE;
    if (!all && limit > Breakdown.MAX_LIMIT) {
      throw CtlException.badArgs("--limit must be at most 1000; use --all for every prefix");
    }
    if (arguments.isGiven(SNAPSHOT.name()) && arguments.text(SNAPSHOT.name()).isEmpty()) {
      throw CtlException.badArgs("--snapshot needs the name of a file");
    }
    return UsageRequest.newBuilder()
        .setPrefix(RawText.bytes(arguments.words().stream().findFirst().orElse("")))
        .setLimit(all ? Breakdown.MAX_LIMIT : (int) limit)
        .setAll(all)
        .setKeys(arguments.isOn(KEYS.name()))
        .setCached(!InspectClient.isLinearizable(arguments) || arguments.isOn(CACHED.name()))
        .build();
  }

  /** Whoever asks for {@code /registry} wants the children of {@code /registry/}. */
  private static boolean isOnlyChild(ByteString prefix, UsageResponse usage) {
    return usage.getChildrenCount() == 1
        && usage.getChildren(0).getPrefix().equals(prefix)
        && DuReport.bytes(usage.getChildren(0)) == DuReport.bytes(usage.getTotal());
  }

  private static UsageResponse read(UsageRequest request, Arguments arguments, Session session)
      throws CtlException {
    if (arguments.isGiven(SNAPSHOT.name())) {
      long memory = Runtime.getRuntime().maxMemory() / HEAP_SHARE;
      return SnapshotUsage.read(arguments.text(SNAPSHOT.name()), request, memory);
    }
    var client = new InspectClient(session, !request.getCached());
    var children = new ArrayList<Space>();
    var cursor = ByteString.EMPTY;
    while (true) {
      UsageResponse page;
      try {
        page =
            client.call(
                InspectGrpc.getUsageMethod(), request.toBuilder().setCursor(cursor).build());
      } catch (KeelsonException e) {
        throw client.explain(e);
      }
      cursor = page.getCursor();
      if (request.getAll() || cursor.isEmpty()) {
        children.addAll(page.getChildrenList());
      }
      if (cursor.isEmpty()) {
        return page.toBuilder().clearChildren().addAllChildren(children).build();
      }
    }
  }
}
