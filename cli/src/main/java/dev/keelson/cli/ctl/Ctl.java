package dev.keelson.cli.ctl;

import dev.keelson.api.status.EtcdError;
import dev.keelson.cli.ctl.print.Format;
import dev.keelson.cli.ctl.print.GoText;
import dev.keelson.cli.ctl.print.Output;
import dev.keelson.client.KeelsonException;
import dev.keelson.server.backup.Scratch;
import dev.keelson.server.config.FlagSuggestion;
import dev.keelson.storage.mvcc.engine.EngineException;
import io.grpc.StatusRuntimeException;
import java.io.UncheckedIOException;
import java.nio.file.InvalidPathException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** Finds and runs a client command, and reports a failure in one line. */
public final class Ctl {
  private Ctl() {}

  /** The known command that a user may mean: one with the same meaning, or a close spelling. */
  public static Optional<String> suggestion(String typed, Collection<String> known) {
    String synonym =
        switch (typed) {
          case "ls", "list", "dir" -> "tree";
          case "rm", "remove", "delete" -> "del";
          case "set", "write", "create" -> "put";
          case "cat", "read", "show" -> "get";
          case "dump" -> "export";
          case "load" -> "import";
          case "revert", "rollback" -> "undo";
          case "backup", "restore" -> "snapshot";
          case "console" -> "ui";
          default -> "";
        };
    return known.contains(synonym) ? Optional.of(synonym) : FlagSuggestion.nearest(typed, known);
  }

  /** The client commands, and groups of them, that {@code keelson} has. */
  public static List<String> commands(ExtraCommands extra) {
    return new Commands(Program.KEELSON, extra).words();
  }

  /** Whether this first word belongs to a client command of {@code keelson}. */
  public static boolean isMeant(String first, ExtraCommands extra) {
    return first.startsWith("--")
        || first.startsWith("-w")
        || first.equals(Commands.HELP)
        || commands(extra).contains(first);
  }

  /** Runs the command and returns its exit code. */
  public static int run(Invocation call, Terminal terminal) {
    if (terminal.isOfProcess()) {
      Crashes.endProcess();
    }
    if (call.program() != Program.KEELSON) {
      terminal.out().disableEscaping();
    }
    int exitCode = runAndReport(call, terminal);
    terminal.finish();
    return exitCode;
  }

  private static int runAndReport(Invocation call, Terminal terminal) {
    try (terminal) {
      return dispatch(call, terminal);
    } catch (CtlException e) {
      if (!e.line().isEmpty()) {
        e.report().forEach(terminal::say);
      }
      return e.exitCode();
    } catch (StatusRuntimeException e) {
      String reason = Failures.line(call.program(), e.getStatus());
      terminal.say("Error: the response is incomplete: " + reason);
      return CtlException.FAILED;
    } catch (Output.WriteException | Scratch.UnusableException e) {
      terminal.say("Error: " + e.getMessage());
      return CtlException.FAILED;
    } catch (InvalidPathException e) {
      terminal.say(
          "Error: cannot use " + GoText.quote(e.getInput()) + " as a path: " + e.getReason());
      return CtlException.FAILED;
    }
  }

  private static void askForPassword(Arguments arguments, Invocation call, Terminal terminal)
      throws CtlException {
    String user = arguments.text("user");
    if (!user.isEmpty()
        && !user.contains(":")
        && !arguments.isGiven("password")
        && arguments.text("auth-jwt-token").isEmpty()) {
      String password = terminal.password("Password: ", call.program());
      arguments.otherwise(Flag.text("password", "", ""), "the password", password);
    }
  }

  private static int dispatch(Invocation call, Terminal terminal) throws CtlException {
    Selection selected = Selection.of(call);
    if (selected.command().isEmpty()) {
      terminal.out().text(new Help(call.program()).list(selected.group()));
      return 0;
    }
    CtlCommand command = selected.command().get();
    var flags = new ArrayList<>(command.flags());
    flags.addAll(GlobalFlags.of(call.program()));
    var arguments = Arguments.parse(selected.rest(), flags, call.program());
    if (arguments.isOn("help")) {
      terminal.out().text(new Help(call.program()).of(command));
      return 0;
    }
    var followUp = FollowUp.of(arguments);
    if (!command.isLocal()) {
      Variables.fill(arguments, command, call, terminal);
      askForPassword(arguments, call, terminal);
    }
    if (arguments.text("write-out").equals(Format.TABLE.text())
        && call.commands().printsTableAsText(command)) {
      arguments.replace("write-out", Format.SIMPLE.text());
    }
    var settings = Settings.read(arguments, call.environment());
    if (!command.formats().contains(settings.format())) {
      throw new CtlException(
          CtlException.BAD_FEATURE, settings.format().text() + " not supported as output format");
    }
    if (call.isEtcdctl() && call.environment().containsKey(Variables.OWN_ENDPOINTS)) {
      // An offered command runs as keelson, which reads the variable that etcdctl ignores.
      followUp = followUp.at(settings.endpoints());
    }
    try (var session = new Session(call, settings, terminal, followUp)) {
      return command.run(arguments, session);
    } catch (CtlException e) {
      throw e.completed(followUp);
    } catch (EngineException e) {
      throw CtlException.failed(String.valueOf(e.getMessage()));
    } catch (UncheckedIOException e) {
      throw CtlException.failed(String.valueOf(Objects.requireNonNull(e.getCause()).getMessage()));
    } catch (KeelsonException e) {
      // etcdctl logs in before the call, as a part of connecting.
      boolean login = EtcdError.AUTH_FAILED.message().equals(e.getMessage());
      throw new CtlException(
          call.isEtcdctl() && login ? CtlException.BAD_CONNECTION : CtlException.FAILED,
          followUp.in(Failures.line(call.program(), e)));
    }
  }
}
