package dev.keelson.cli.ctl;

import dev.keelson.server.config.FlagSuggestion;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * The command that a line names.
 *
 * @param command empty if the line names only a group, or nothing
 * @param group the commands of the group; all if the line names nothing
 * @param rest the line without the command's name
 */
record Selection(Optional<CtlCommand> command, List<CtlCommand> group, List<String> rest) {
  static Selection of(Invocation call) throws CtlException {
    var rest = new ArrayList<>(call.words());
    List<String> words = call.commands().words();
    Optional<String> typed = takeWord(rest, GlobalFlags.ALL);
    if (typed.filter(Commands.HELP::equals).isPresent()) {
      rest.add("--help");
      typed = takeWord(rest, GlobalFlags.ALL);
    }
    if (typed.isEmpty()) {
      return new Selection(Optional.empty(), call.commands().all(), rest);
    }
    String word = known(typed.get(), words, call).orElse(typed.get());
    List<CtlCommand> group = call.commands().of(word);
    if (group.isEmpty()) {
      throw unknown(typed.get(), typed.get(), words, call);
    }
    if (group.getFirst().name().equals(word)) {
      return new Selection(Optional.of(group.getFirst()), group, rest);
    }
    return ofGroup(word, group, rest, call);
  }

  private static Selection ofGroup(
      String word, List<CtlCommand> group, List<String> rest, Invocation call) throws CtlException {
    var flags = new ArrayList<>(GlobalFlags.ALL);
    group.forEach(command -> flags.addAll(command.flags()));
    Optional<String> typed = takeWord(rest, flags);
    if (typed.isEmpty()) {
      return new Selection(Optional.empty(), group, rest);
    }
    List<String> names = group.stream().map(CtlCommand::name).toList();
    String full = word + " " + typed.get();
    String name =
        known(full, names, call).orElseThrow(() -> unknown(typed.get(), full, names, call));
    return new Selection(Optional.of(group.get(names.indexOf(name))), group, rest);
  }

  /** Removes and returns the first word that is neither a flag nor the value of one. */
  private static Optional<String> takeWord(List<String> rest, List<Flag> flags)
      throws CtlException {
    int at = Arguments.firstWord(rest, flags);
    return at == rest.size() ? Optional.empty() : Optional.of(rest.remove(at));
  }

  /** The word itself, or for etcd's programs also the only one that begins with it. */
  private static Optional<String> known(String typed, Collection<String> words, Invocation call) {
    if (words.contains(typed)) {
      return Optional.of(typed);
    }
    List<String> longer = words.stream().filter(word -> word.startsWith(typed)).toList();
    return call.isEtcds() && longer.size() == 1 ? Optional.of(longer.getFirst()) : Optional.empty();
  }

  private static CtlException unknown(
      String typed, String full, Collection<String> known, Invocation call) {
    String nearest = FlagSuggestion.nearest(full, known).orElseThrow();
    String what =
        call.isEtcds()
            ? "unknown command \"" + typed + "\" for \"" + call.program().text() + "\""
            : "unknown command '" + full + "'";
    return new CtlException(CtlException.FAILED, what + "; did you mean '" + nearest + "'?");
  }
}
