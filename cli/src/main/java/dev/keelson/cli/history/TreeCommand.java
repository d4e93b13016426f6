package dev.keelson.cli.history;

import com.google.protobuf.ByteString;
import dev.keelson.api.inspect.Child;
import dev.keelson.api.inspect.ChildrenRequest;
import dev.keelson.api.inspect.ChildrenResponse;
import dev.keelson.api.inspect.InspectGrpc;
import dev.keelson.cli.ctl.Arguments;
import dev.keelson.cli.ctl.CtlException;
import dev.keelson.cli.ctl.Flag;
import dev.keelson.cli.ctl.RowLimit;
import dev.keelson.cli.ctl.print.Escaped;
import dev.keelson.cli.ctl.print.JsonObject;
import dev.keelson.cli.ctl.print.Sizes;
import java.time.ZoneId;
import java.util.List;
import java.util.Locale;

/** {@code tree}: lists one level of keys and prefixes. */
public final class TreeCommand extends BrowseCommand {
  private static final ByteString SLASH = ByteString.copyFromUtf8("/");

  @Override
  public String name() {
    return "tree";
  }

  @Override
  public String synopsis() {
    return "[PREFIX]";
  }

  @Override
  public String summary() {
    return "list the keys and prefixes one level below a prefix";
  }

  @Override
  public List<Flag> flags() {
    return List.of(
        Flag.text("at", "", "list at this revision or time, such as 14:05 or 10m"),
        Flag.on("deleted", "also list deleted keys that are not compacted yet"),
        Flag.number("limit", 200, "maximum number of entries; 0 means no limit"),
        RowLimit.ALL,
        CONSISTENCY);
  }

  @Override
  void run(Arguments arguments, Browser browser) throws CtlException {
    long limit = RowLimit.of(arguments);
    var request =
        ChildrenRequest.newBuilder()
            .setPrefix(prefix(arguments))
            .setRevision(browser.revision("at"))
            .setWithDeleted(arguments.isOn("deleted"))
            .setWithCounts(true)
            .setLinearizable(browser.client().linearizable());
    if (!request.getPrefix().endsWith(SLASH) && lacksOnlyTheSlash(request.build(), browser)) {
      request.setPrefix(request.getPrefix().concat(SLASH));
    }
    var json = new JsonList(browser.out(), "children");
    long found = 0;
    ChildrenResponse page;
    try (var table = new Table(browser.out(), "KEYS", "VALUES", "REVISION", "NAME")) {
      do {
        page = browser.client().call(InspectGrpc.getChildrenMethod(), request.build());
        for (Child child : page.getChildrenList()) {
          if (++found > limit) {
            break;
          } else if (browser.printsJson()) {
            json.add(fields -> describe(fields, child, browser.zone()));
          } else {
            addRow(table, child);
          }
        }
        request.setCursor(page.getCursor());
      } while (!page.getCursor().isEmpty() && found <= limit);
    }
    boolean more = found > limit;
    long revision =
        request.getRevision() == 0 ? page.getHeader().getRevision() : request.getRevision();
    if (browser.printsJson()) {
      json.finish(fields -> fields.number("revision", revision).raw("more", String.valueOf(more)));
    } else if (more) {
      browser.say("More entries follow. Use a longer prefix, or --limit=0 to list all.");
    } else if (found == 0) {
      browser.say("No keys" + below(request.getPrefix()) + ".");
    }
  }

  static String below(ByteString prefix) {
    return prefix.isEmpty() ? "" : " with the prefix " + Escaped.line(prefix);
  }

  /** Whether {@code /registry} has the single child {@code /registry/}, which the user means. */
  private static boolean lacksOnlyTheSlash(ChildrenRequest level, Browser browser)
      throws CtlException {
    var request = level.toBuilder().setWithCounts(false).setLimit(2);
    ByteString meant = level.getPrefix().concat(SLASH);
    boolean found = false;
    do {
      var page = browser.client().call(InspectGrpc.getChildrenMethod(), request.build());
      if (page.getChildrenList().stream().anyMatch(child -> !child.getKey().equals(meant))) {
        return false;
      }
      found |= page.getChildrenCount() > 0;
      request.setCursor(page.getCursor());
    } while (!request.getCursor().isEmpty());
    return found;
  }

  private static void addRow(Table table, Child child) {
    String name = Escaped.line(child.getKey());
    String revision = child.getIsPrefix() ? "-" : Long.toString(child.getVersion().getRevision());
    String plus = child.getAtLeast() ? "+" : "";
    if (child.getDeleted()) {
      table.add("-", "deleted", revision, name);
    } else if (child.getIsPrefix()) {
      String keys = String.format(Locale.ROOT, "%,d", child.getKeys());
      table.add(keys + plus, Sizes.binary(child.getValueBytes()) + plus, revision, name);
    } else {
      table.add("-", Sizes.binary(child.getVersion().getValueBytes()), revision, name);
    }
  }

  private static void describe(JsonObject json, Child child, ZoneId zone) {
    JsonList.key(json, child.getKey()).raw("is_prefix", String.valueOf(child.getIsPrefix()));
    json.flag("deleted", child.getDeleted());
    if (child.getIsPrefix()) {
      json.number("keys", child.getKeys()).number("value_bytes", child.getValueBytes());
      json.flag("at_least", child.getAtLeast());
    } else {
      JsonList.version(json, child.getVersion(), zone);
    }
  }
}
