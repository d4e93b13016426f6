package dev.keelson.cli.ctl;

/** {@code options}: lists the flags that every command has. */
final class OptionsCommand implements LocalCommand {
  @Override
  public String name() {
    return "options";
  }

  @Override
  public String summary() {
    return "list the global options of the client commands";
  }

  @Override
  public int run(Arguments arguments, Session session) {
    session.out().text(new Help(session.call().program()).options());
    return 0;
  }
}
