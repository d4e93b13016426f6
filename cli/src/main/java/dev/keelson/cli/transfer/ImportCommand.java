package dev.keelson.cli.transfer;

import com.google.protobuf.ByteString;
import dev.keelson.cli.ctl.Arguments;
import dev.keelson.cli.ctl.CtlCommand;
import dev.keelson.cli.ctl.CtlException;
import dev.keelson.cli.ctl.Flag;
import dev.keelson.cli.ctl.Session;
import dev.keelson.cli.ctl.Terminal;
import dev.keelson.cli.ctl.print.Escaped;
import dev.keelson.cli.ctl.print.Format;
import dev.keelson.cli.ctl.print.RawText;
import dev.keelson.cli.undo.KeyImport;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.util.List;

/** {@code import}: writes the keys of a file, after showing the plan. */
public final class ImportCommand implements CtlCommand {
  private static final Flag PREFIX =
      Flag.text(
          "prefix",
          "",
          "import only the file's keys with this prefix (default: that of the export)");
  private static final Flag DEST_PREFIX =
      Flag.text("dest-prefix", "", "replace the prefix with this one");
  private static final Flag PRUNE =
      Flag.on("prune", "also delete the keys with the prefix that the file does not have");
  private static final Flag INCLUDE_LEASED =
      Flag.on(
          "include-leased",
          "also change keys that have a lease; new keys get none, and do not expire");

  @Override
  public String name() {
    return "import";
  }

  @Override
  public String synopsis() {
    return "FILE";
  }

  @Override
  public String summary() {
    return "write the keys of an export from Keelson, etcdctl or Consul";
  }

  @Override
  public List<Flag> flags() {
    return List.of(
        PREFIX,
        DEST_PREFIX,
        PRUNE,
        INCLUDE_LEASED,
        KeyImport.MAX_DELETES,
        KeyImport.DRY_RUN,
        KeyImport.DIFF,
        KeyImport.PLAN,
        KeyImport.YES,
        KeyImport.BATCH_SIZE);
  }

  @Override
  public List<Format> formats() {
    return List.of(Format.SIMPLE, Format.JSON);
  }

  @Override
  public int run(Arguments arguments, Session session) throws CtlException {
    String path = arguments.onlyWord("import needs one file, or - for standard input");
    String name = path.equals("-") ? "standard input" : Escaped.line(path);
    try (var keys = new KeyImport(arguments, session)) {
      var file = read(path, name, keys, session.terminal());
      var target = target(arguments, file, name);
      if (file.isPartial()) {
        session.terminal().say("Note: the file has only some keys of its range, as after --limit.");
      }
      if (file.flagged() > 0) {
        session
            .terminal()
            .say("Note: Consul's flags of " + KeyCount.text(file.flagged()) + " are not imported.");
      }
      if (target.prune() && !target.to().toStringUtf8().endsWith("/")) {
        String prefix = Escaped.line(target.to());
        session
            .terminal()
            .say(
                prefix.isEmpty()
                    ? "Warning: --prune applies to all keys of the cluster."
                    : "Warning: the prefix has no final slash, so --prune also covers "
                        + prefix
                        + "2/, for example.");
      }
      return keys.apply(name, target);
    }
  }

  private static KeyFile read(String path, String name, KeyImport keys, Terminal terminal)
      throws CtlException {
    var count = new KeyCount(terminal, "Read");
    try (InputStream in =
        path.equals("-") ? terminal.stream() : Files.newInputStream(RawText.path(path))) {
      return KeyFile.read(
          new JsonInput(name, in),
          (key, value, lease, line) -> {
            keys.add(key, value, lease, line);
            count.add();
          });
    } catch (IOException e) {
      String reason =
          switch (e) {
            case NoSuchFileException _ -> "no such file";
            case AccessDeniedException _ -> "permission denied";
            default -> e.getMessage();
          };
      throw new CtlException(CtlException.BAD_INPUT, "cannot read " + name + ": " + reason);
    }
  }

  /** The file says nothing about keys outside its own prefix, so the target never includes them. */
  private static KeyImport.Target target(Arguments arguments, KeyFile file, String name)
      throws CtlException {
    boolean prune = arguments.isOn(PRUNE.name());
    boolean given = arguments.isGiven(PREFIX.name());
    if (prune && file.isPartial()) {
      throw CtlException.failed(
          "--prune would delete keys that "
              + name
              + " omits: it was written with --limit or --count-only");
    }
    if (prune && !given && file.prefix().isEmpty()) {
      throw CtlException.badArgs(
          "--prune needs --prefix, because " + name + " does not say which prefix it has");
    }
    ByteString exported = file.prefix().orElse(ByteString.EMPTY);
    ByteString from = given ? RawText.bytes(arguments.text(PREFIX.name())) : exported;
    ByteString to =
        arguments.isGiven(DEST_PREFIX.name())
            ? RawText.bytes(arguments.text(DEST_PREFIX.name()))
            : from;
    if (prune && to.isEmpty() && !from.isEmpty()) {
      throw CtlException.badArgs(
          "--prune with an empty --dest-prefix would delete keys in the whole cluster");
    }
    ByteString slash = ByteString.copyFromUtf8("/");
    if (!from.isEmpty() && !to.isEmpty() && from.endsWith(slash) != to.endsWith(slash)) {
      throw CtlException.badArgs(
          "--dest-prefix must %s with a slash, like the prefix %s that it replaces"
              .formatted(from.endsWith(slash) ? "end" : "not end", Escaped.line(from)));
    }
    if (exported.startsWith(from)) {
      to = to.concat(exported.substring(from.size()));
      from = exported;
    } else if (!from.startsWith(exported)) {
      throw CtlException.badArgs(
          "%s has the prefix %s, which does not overlap --prefix. To rename keys, use --dest-prefix"
              .formatted(name, Escaped.line(exported)));
    }
    return new KeyImport.Target(from, to, prune, arguments.isOn(INCLUDE_LEASED.name()));
  }
}
