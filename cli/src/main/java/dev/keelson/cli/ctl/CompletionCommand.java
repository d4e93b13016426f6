package dev.keelson.cli.ctl;

import java.util.List;

/** {@code completion}: prints a script with which a shell completes the names of commands. */
final class CompletionCommand implements LocalCommand {
  private static final List<String> SHELLS = List.of("bash", "zsh", "fish", "powershell");

  @Override
  public String name() {
    return "completion";
  }

  @Override
  public String synopsis() {
    return "bash|zsh|fish|powershell   (for bash: source <(keelson completion bash))";
  }

  @Override
  public String summary() {
    return "generate a shell completion script";
  }

  @Override
  public int run(Arguments arguments, Session session) throws CtlException {
    List<String> words = arguments.words();
    if (words.size() != 1 || !SHELLS.contains(words.getFirst())) {
      throw CtlException.failed("completion command needs one of " + String.join(", ", SHELLS));
    }
    var completion = new Completion(session.call().program(), session.call().commands());
    session
        .out()
        .text(
            switch (words.getFirst()) {
              case "bash" -> completion.bash();
              case "zsh" -> completion.zsh();
              case "fish" -> completion.fish();
              default -> completion.powershell();
            });
    return 0;
  }
}
