package dev.keelson.cli.ctl;

import dev.keelson.cli.ctl.print.RawText;
import dev.keelson.machine.disk.PosixDisk;
import dev.keelson.server.datadir.DataDirectory;
import dev.keelson.server.datadir.DirectoryState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A command with which scripts keep the data directory of a stopped etcd in order. Ours needs no
 * such care: the command says so, and succeeds.
 *
 * @param more flags besides that of the directory
 * @param instead what a member does by itself
 */
record DirectoryCommand(String name, String summary, List<Flag> more, String instead)
    implements LocalCommand {
  private static final Flag DATA_DIR = Flag.text("data-dir", "", "data directory of the member");

  static DirectoryCommand defrag() {
    return new DirectoryCommand(
        "defrag",
        "no effect (for compatibility): running members free disk space automatically",
        List.of(),
        "disk space is freed automatically while the member runs");
  }

  static DirectoryCommand migrate() {
    return new DirectoryCommand(
        "migrate",
        "no effect (for compatibility): members read the data of older versions directly",
        List.of(
            Flag.text("target-version", "", "ignored; accepted for compatibility"),
            Flag.on("force", "ignored; accepted for compatibility")),
        "the data format is the same for all etcd API versions");
  }

  @Override
  public List<Flag> flags() {
    var flags = new ArrayList<>(List.of(DATA_DIR));
    flags.addAll(more);
    return flags;
  }

  @Override
  public int run(Arguments arguments, Session session) throws CtlException {
    String directory = arguments.text(DATA_DIR.name());
    if (directory.isEmpty()) {
      throw CtlException.failed("required flag(s) \"data-dir\" not set");
    }
    var state = inspect(directory);
    if (state instanceof DirectoryState.Etcd) {
      throw CtlException.failed(
          directory + " is an etcd data directory: use etcd's own etcdutl, or start Keelson on it");
    }
    if (!(state instanceof DirectoryState.MemberData
        || state instanceof DirectoryState.Unreadable)) {
      throw CtlException.failed(directory + " is not a member's data directory");
    }
    session.terminal().say(directory + ": nothing to do, " + instead);
    if (name.equals("defrag")) {
      EtcdLog.info(
          session, "finished defragmenting directory", json -> json.text("path", directory));
    }
    return 0;
  }

  private static DirectoryState inspect(String directory) throws CtlException {
    try {
      return DataDirectory.of(new PosixDisk(), RawText.path(directory), Optional.empty()).inspect();
    } catch (IOException e) {
      throw CtlException.failed(directory + " is not a member's data directory: " + e);
    }
  }
}
