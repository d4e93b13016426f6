package dev.keelson.cli.ctl;

import dev.keelson.server.config.FlagSuggestion;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The command that a line names.
 *
 * @param command empty if the line names only a group, or nothing
 * @param group the commands of the group; all if the line names nothing
 * @param rest the line without the command's name
 */
record Selection(Optional<CtlCommand> command, List<CtlCommand> group, List<String> rest) {
  /**
   * Verbs with the same meaning. By spelling, {@code rm} is nearer to {@code set} or {@code add}.
   */
  private static final List<List<String>> SYNONYMS =
      List.of(
          List.of("delete", "remove", "revoke", "rm", "del", "unset"),
          List.of("list", "ls", "get", "show"));

  static Selection of(Invocation call) throws CtlException {
    var rest = new ArrayList<>(call.words());
    List<String> words = call.commands().words();
    List<Flag> flags = GlobalFlags.of(call.program());
    Predicate<String> isCommand =
        word ->
            word.equals(Commands.HELP)
                || !call.commands().of(known(word, words, call).orElse(word)).isEmpty();
    Optional<String> typed = takeWord(rest, flags, isCommand);
    if (typed.filter(Commands.HELP::equals).isPresent()) {
      rest.add("--help");
      typed = takeWord(rest, flags, isCommand);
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
    var flags = new ArrayList<>(GlobalFlags.of(call.program()));
    group.forEach(command -> flags.addAll(command.flags()));
    List<String> names = group.stream().map(CtlCommand::name).toList();
    Optional<String> typed =
        takeWord(rest, flags, next -> known(word + " " + next, names, call).isPresent());
    if (typed.isEmpty()) {
      return new Selection(Optional.empty(), group, rest);
    }
    String full = word + " " + typed.get();
    String name =
        known(full, names, call).orElseThrow(() -> unknown(typed.get(), full, names, call));
    return new Selection(Optional.of(group.get(names.indexOf(name))), group, rest);
  }

  /** Removes and returns the first word that is neither a flag nor the value of one. */
  private static Optional<String> takeWord(
      List<String> rest, List<Flag> flags, Predicate<String> isCommand) throws CtlException {
    int at = likeCobra(rest);
    if (at >= rest.size() || !isCommand.test(rest.get(at))) {
      at = Arguments.firstWord(rest, flags);
    }
    return at == rest.size() ? Optional.empty() : Optional.of(rest.remove(at));
  }

  /**
   * Finds the next command word as etcd's programs do. The command's own flags are not known yet,
   * so every flag without {@code =} takes a value unless it is a global switch.
   */
  private static int likeCobra(List<String> rest) {
    int at = 0;
    while (at < rest.size() && (rest.get(at).isEmpty() || rest.get(at).startsWith("-"))) {
      String word = rest.get(at);
      if (word.equals("--")) {
        return rest.size();
      }
      boolean isOneFlag = (word.startsWith("--") || word.length() == 2) && !word.contains("=");
      at += isOneFlag && !isGlobalSwitch(word) ? 2 : 1;
    }
    return at;
  }

  private static boolean isGlobalSwitch(String word) {
    for (Flag flag : GlobalFlags.ALL) {
      if (word.equals("--" + flag.name()) || word.equals("-" + flag.shorthand())) {
        return flag.isSwitch();
      }
    }
    return false;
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
    String group = full.substring(0, full.length() - typed.length());
    Optional<String> nearest =
        SYNONYMS.stream()
            .filter(verbs -> !group.isEmpty() && verbs.contains(typed))
            .flatMap(List::stream)
            .map(verb -> group + verb)
            .filter(known::contains)
            .findFirst()
            .or(
                () ->
                    group.isEmpty()
                        ? Ctl.suggestion(typed, known)
                        : FlagSuggestion.nearest(
                                typed,
                                known.stream().map(name -> name.substring(group.length())).toList())
                            .map(verb -> group + verb));
    String what =
        call.isEtcds()
            ? "unknown command \"" + typed + "\" for \"" + call.program().text() + "\""
            : "unknown command '" + full + "'";
    String help = "; see " + call.program().text() + " " + group + "--help";
    return CtlException.failed(
        what + nearest.map(name -> "; did you mean '" + name + "'?").orElse(help));
  }
}
