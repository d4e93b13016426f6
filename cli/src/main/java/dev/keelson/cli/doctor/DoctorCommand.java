package dev.keelson.cli.doctor;

import dev.keelson.cli.ctl.Arguments;
import dev.keelson.cli.ctl.CtlCommand;
import dev.keelson.cli.ctl.CtlException;
import dev.keelson.cli.ctl.Flag;
import dev.keelson.cli.ctl.Session;
import dev.keelson.cli.ctl.print.Format;
import dev.keelson.server.maintenance.diagnosis.Diagnosis;
import dev.keelson.server.maintenance.diagnosis.Finding;
import dev.keelson.server.maintenance.diagnosis.Finding.Level;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** {@code doctor}: diagnoses a cluster, or the data directory of a stopped member. */
public final class DoctorCommand implements CtlCommand {
  private static final Flag JSON = Flag.on("json", "print the findings as JSON");
  private static final Flag WAL_DIR =
      Flag.text("wal-dir", "", "the member's WAL directory, if it is outside DATA_DIR");

  @Override
  public String name() {
    return "doctor";
  }

  @Override
  public String synopsis() {
    return "[DATA_DIR...]";
  }

  @Override
  public String summary() {
    return "diagnose a cluster or a data directory, and suggest fixes";
  }

  @Override
  public List<Flag> flags() {
    return List.of(JSON, WAL_DIR);
  }

  @Override
  public int run(Arguments arguments, Session session) throws CtlException {
    var directories = arguments.words();
    var walDir =
        Optional.of(arguments.text(WAL_DIR.name())).filter(text -> !text.isEmpty()).map(Path::of);
    if (walDir.isPresent() && directories.size() != 1) {
      throw CtlException.badArgs("--wal-dir needs exactly one data directory");
    }
    List<Finding> diagnosis =
        directories.isEmpty()
            ? Diagnosis.of(EndpointProbe.ofCluster(session.settings().endpoints(), 0, session))
            : new DirectoryCheck(session, arguments.isGiven("endpoints")).of(directories, walDir);
    var found =
        diagnosis.stream()
            .map(one -> one.withAdvice(session.followUp().inAdvice(one.advice())))
            .toList();
    if (arguments.isOn(JSON.name()) || session.settings().format() == Format.JSON) {
      FindingsPrinter.json(session.out(), found);
    } else {
      FindingsPrinter.text(session.out(), found);
    }
    return found.stream().map(Finding::level).mapToInt(Level::exitCode).max().orElse(0);
  }
}
