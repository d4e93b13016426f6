package dev.keelson.cli.ctl;

import dev.keelson.cli.ctl.print.Format;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * All client commands. Those of a group are only created when the group is named, because each
 * class that a command does not need would delay it.
 */
final class Commands {
  static final String HELP = "help";

  /** The words with which a command line may begin, in the order of the help. */
  private static final List<String> WORDS =
      List.of(
          "put",
          "get",
          "del",
          "watch",
          "txn",
          "compaction",
          "lease",
          "lock",
          "elect",
          "member",
          "endpoint",
          "alarm",
          "defrag",
          "move-leader",
          "snapshot",
          "downgrade",
          "auth",
          "user",
          "role",
          "make-mirror",
          "check",
          "completion",
          "options");

  private static final List<String> OF_ETCDCTL = with(List.of("version"));
  private static final List<String> OF_ETCDUTL =
      List.of("snapshot", "defrag", "hashkv", "migrate", "completion", "version");

  private final Program program;
  private final ExtraCommands extra;

  Commands(Program program, ExtraCommands extra) {
    this.program = program;
    this.extra = extra;
  }

  private static List<String> with(List<String> own) {
    var words = new ArrayList<>(WORDS);
    words.addAll(own);
    return List.copyOf(words);
  }

  /** The names of the commands and groups that this program has. */
  List<String> words() {
    if (program == Program.KEELSON) {
      return with(Stream.concat(Stream.of("quota"), extra.names().stream()).toList());
    }
    return program == Program.ETCDCTL ? OF_ETCDCTL : OF_ETCDUTL;
  }

  /** Whether {@code -w table} prints the command's ordinary text, as in Keelson's own commands. */
  boolean printsTableAsText(CtlCommand command) {
    return program == Program.KEELSON
        && (extra.names().contains(command.name()) || command.name().startsWith("quota "))
        && !command.formats().contains(Format.TABLE);
  }

  List<CtlCommand> all() {
    return words().stream().flatMap(word -> of(word).stream()).toList();
  }

  /** The command of this name, or those of this group; empty if there is neither. */
  List<CtlCommand> of(String word) {
    if (extra.names().contains(word)
        && (program != Program.ETCDUTL || !OF_ETCDUTL.contains(word))) {
      return List.of(extra.create(word));
    }
    if (program != Program.ETCDUTL) {
      return common(word);
    }
    return switch (word) {
      case "defrag" -> List.of(DirectoryCommand.defrag());
      case "migrate" -> List.of(DirectoryCommand.migrate());
      default -> common(word);
    };
  }

  private List<CtlCommand> common(String word) {
    return switch (word) {
      case "put" -> List.of(new PutCommand());
      case "get" -> List.of(new GetCommand(program == Program.KEELSON));
      case "del" -> List.of(new DelCommand());
      case "watch" -> List.of(new WatchCommand());
      case "txn" -> List.of(new TxnCommand());
      case "lease" -> LeaseCommands.all();
      case "lock" -> List.of(new LockCommand());
      case "elect" -> List.of(new ElectCommand());
      case "member" -> MemberCommands.all();
      case "endpoint" -> EndpointCommands.all();
      case "compaction" -> List.of(MaintenanceCommands.compaction());
      case "alarm" -> MaintenanceCommands.alarm();
      case "defrag" -> List.of(MaintenanceCommands.defrag());
      case "move-leader" -> List.of(MaintenanceCommands.moveLeader());
      case "downgrade" -> MaintenanceCommands.downgrade();
      case "snapshot" ->
          List.of(
              new SnapshotSaveCommand(),
              new SnapshotStatusCommand(),
              new SnapshotRestoreCommand(),
              new SnapshotVerifyCommand(),
              new SnapshotSalvageCommand(),
              new SnapshotBackupCommand());
      case "hashkv" -> List.of(new HashKvCommand());
      case "auth" -> AuthCommands.all();
      case "user" -> UserCommands.all();
      case "role" -> RoleCommands.all();
      case "quota" -> QuotaCommands.all();
      case "make-mirror" -> List.of(new MakeMirrorCommand());
      case "check" -> CheckCommands.all();
      case "completion" -> List.of(new CompletionCommand());
      case "options" -> List.of(new OptionsCommand());
      case "version" -> List.of(new VersionCommand());
      default -> List.of();
    };
  }
}
