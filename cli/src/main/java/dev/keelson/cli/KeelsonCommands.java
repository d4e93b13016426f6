package dev.keelson.cli;

import dev.keelson.cli.ctl.CtlCommand;
import dev.keelson.cli.ctl.EditCommand;
import dev.keelson.cli.ctl.ExtraCommands;
import dev.keelson.cli.doctor.DoctorCommand;
import dev.keelson.cli.doctor.StatusCommand;
import dev.keelson.cli.history.DiffCommand;
import dev.keelson.cli.history.HistoryCommand;
import dev.keelson.cli.history.LogCommand;
import dev.keelson.cli.history.TreeCommand;
import dev.keelson.cli.migrate.MigrateCommand;
import dev.keelson.cli.pod.ReconcileCommand;
import dev.keelson.cli.recover.RecoverCommand;
import dev.keelson.cli.transfer.ExportCommand;
import dev.keelson.cli.transfer.ImportCommand;
import dev.keelson.cli.ui.UiCommand;
import dev.keelson.cli.undo.UndoCommand;
import dev.keelson.cli.usage.DuCommand;
import dev.keelson.cli.usage.TopCommand;
import java.util.List;

/** The client commands that etcdctl does not have. */
public final class KeelsonCommands implements ExtraCommands {
  @Override
  public List<String> names() {
    return List.of(
        "edit",
        "export",
        "import",
        "tree",
        "log",
        "history",
        "diff",
        "undo",
        "status",
        "doctor",
        "du",
        "top",
        "migrate",
        "recover",
        "ui",
        "reconcile");
  }

  @Override
  public CtlCommand create(String name) {
    return switch (name) {
      case "edit" -> new EditCommand();
      case "export" -> new ExportCommand();
      case "import" -> new ImportCommand();
      case "tree" -> new TreeCommand();
      case "log" -> new LogCommand();
      case "history" -> new HistoryCommand();
      case "diff" -> new DiffCommand();
      case "status" -> new StatusCommand();
      case "doctor" -> new DoctorCommand();
      case "du" -> new DuCommand();
      case "top" -> new TopCommand();
      case "migrate" -> new MigrateCommand();
      case "recover" -> new RecoverCommand();
      case "undo" -> new UndoCommand();
      case "ui" -> new UiCommand();
      case "reconcile" -> new ReconcileCommand();
      default -> throw new IllegalArgumentException("unknown command " + name);
    };
  }
}
