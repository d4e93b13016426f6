package dev.keelson.cli.ctl;

import dev.keelson.cli.ctl.print.Format;
import java.util.List;

/** A client command. */
public interface CtlCommand {
  /** The name on the command line; two words in a group, such as {@code lease grant}. */
  String name();

  /** The arguments as the help shows them. */
  default String synopsis() {
    return "";
  }

  /** A description in one line. */
  String summary();

  /** The flags of this command, besides those of all commands. */
  default List<Flag> flags() {
    return List.of();
  }

  /** The supported output formats; the first is the default. */
  default List<Format> formats() {
    return List.of(Format.SIMPLE, Format.JSON, Format.FIELDS, Format.PROTOBUF);
  }

  /** Whether it needs no member, and so none of their settings. */
  default boolean isLocal() {
    return false;
  }

  /** Runs the command and returns the exit code. */
  int run(Arguments arguments, Session session) throws CtlException;
}
