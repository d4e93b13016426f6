package dev.keelson.cli.ctl;

import dev.keelson.cli.ctl.print.Format;
import java.util.List;

/** Prints the help of a command, from the definitions that the parser uses. */
record Help(Program program) {
  private static final int FLAG_COLUMN = 26;

  /** The help of a group, or of all commands. */
  String list(List<CtlCommand> commands) {
    String first = group(commands.getFirst());
    boolean one = commands.stream().allMatch(command -> group(command).equals(first));
    var text = new StringBuilder("Usage: " + program.text() + " " + (one ? first + " " : ""));
    text.append("COMMAND [options]\n\n");
    for (CtlCommand command : commands) {
      row(text, command.name(), command.summary());
    }
    text.append('\n').append(program.text());
    return text.append(" COMMAND --help shows the options of a command.\n").toString();
  }

  private static String group(CtlCommand command) {
    return command.name().split(" ", 2)[0];
  }

  String of(CtlCommand command) {
    String name = program.text() + " " + command.name();
    var text = new StringBuilder(name + ": " + command.summary() + "\n\n");
    text.append("Usage: ").append(name).append(" [options] ");
    text.append(command.synopsis()).append("\n\n");
    command.flags().forEach(flag -> flag(text, flag));
    text.append(command.flags().isEmpty() ? "" : "\n").append("Global options:\n");
    GlobalFlags.COMMON.forEach(flag -> flag(text, withFormats(flag, command)));
    text.append("\nExample:\n");
    var examples =
        command instanceof DirectoryCommand
            ? List.of(command.name() + " --data-dir=default.etcd")
            : Examples.of(command.name());
    examples.forEach(line -> text.append("  " + program.text() + " " + line + "\n"));
    return text.append('\n')
        .append(program.text())
        .append(" options lists all global options.\n")
        .toString();
  }

  private static Flag withFormats(Flag flag, CtlCommand command) {
    if (!flag.name().equals("write-out")) {
      return flag;
    }
    String formats = String.join(", ", command.formats().stream().map(Format::text).toList());
    return new Flag(
        flag.name(), flag.shorthand(), flag.kind(), flag.initial(), "output format: " + formats);
  }

  /** The flags of every command. */
  String options() {
    var text = new StringBuilder("Global options:\n\n");
    GlobalFlags.ALL.forEach(flag -> flag(text, flag));
    text.append(
        """

        You can also set each option with an environment variable: ETCDCTL_NAME for --name.
        """);
    return text.append(
            program == Program.ETCDCTL
                ? "Setting both a flag and its variable is an error.\n"
                : "Flags take precedence over variables, and KEELSON_ENDPOINTS over"
                    + " ETCDCTL_ENDPOINTS.\n")
        .toString();
  }

  private static void flag(StringBuilder text, Flag flag) {
    String shorthand = flag.shorthand().isEmpty() ? "" : "-" + flag.shorthand() + ", ";
    String value = flag.isSwitch() ? "" : "=" + flag.kind();
    boolean tellsInitial = !flag.initial().isEmpty() && !flag.initial().equals("false");
    String initial = tellsInitial ? " (default " + flag.initial() + ")" : "";
    row(text, shorthand + "--" + flag.name() + value, flag.help() + initial);
  }

  private static void row(StringBuilder text, String name, String meaning) {
    text.append("  ").append(name);
    text.append(" ".repeat(Math.max(2, FLAG_COLUMN - name.length()))).append(meaning).append('\n');
  }
}
