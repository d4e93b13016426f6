package dev.keelson.cli.ctl;

import java.util.List;

/** The commands that {@code keelson} has in addition to etcdctl's. They live in other packages. */
public interface ExtraCommands {
  List<String> names();

  /** Creates the command with one of these names, without loading the classes of the others. */
  CtlCommand create(String name);
}
