package dev.keelson.cli.ctl;

import dev.keelson.cli.ctl.print.Format;
import dev.keelson.cli.ctl.print.RawText;
import dev.keelson.cli.ctl.print.VerifyAnswer;
import dev.keelson.server.backup.Coverage;
import dev.keelson.server.backup.PlainSnapshot;
import dev.keelson.server.backup.Problem;
import dev.keelson.server.backup.SnapshotCheck;
import dev.keelson.server.support.age.Identities;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** {@code snapshot verify}: reads a snapshot file or a backup location, and fails on any damage. */
final class SnapshotVerifyCommand implements LocalCommand {
  @Override
  public String name() {
    return "snapshot verify";
  }

  @Override
  public String synopsis() {
    return "LOCATION";
  }

  @Override
  public String summary() {
    return "check that a snapshot file, or every revision in a backup location, can be restored";
  }

  @Override
  public List<Flag> flags() {
    return List.of(BackupFlags.IDENTITY);
  }

  @Override
  public List<Format> formats() {
    return List.of(Format.SIMPLE, Format.JSON);
  }

  @Override
  public int run(Arguments arguments, Session session) throws CtlException {
    String name = arguments.onlyWord("snapshot verify requires exactly one argument");
    try {
      var answer = verify(name, BackupArgument.identities(arguments));
      session.printer().answer(answer);
      return answer.isOk() ? 0 : CtlException.FAILED;
    } catch (IOException e) {
      throw CtlException.failed("could not read " + name + ": " + e.getMessage());
    }
  }

  private static VerifyAnswer verify(String name, Identities identities)
      throws CtlException, IOException {
    var backups = BackupArgument.open(name, identities);
    if (backups.isPresent()) {
      try (var place = backups.get()) {
        var coverage = Coverage.verified(place);
        var problems = new ArrayList<>(coverage.problems());
        if (coverage.histories().isEmpty()) {
          problems.add(new Problem("", "there are no backups in " + name, false));
        }
        return new VerifyAnswer(name, coverage.histories(), problems);
      }
    }
    Path file = RawText.path(name);
    if (name.isEmpty() || !Files.exists(file)) {
      throw CtlException.failed("stat " + name + ": no such file or directory");
    }
    if (!Files.isRegularFile(file)) {
      var none = new Problem("", BackupArgument.noBackups(name), false);
      return new VerifyAnswer(name, List.of(), List.of(none));
    }
    try (var plain = PlainSnapshot.open(file, identities)) {
      return new VerifyAnswer(name, List.of(), SnapshotCheck.of(plain).stream().toList());
    }
  }
}
