package dev.keelson.cli.ctl;

import dev.keelson.cli.ctl.print.Format;
import dev.keelson.cli.ctl.print.RawText;
import dev.keelson.cli.ctl.print.SalvageAnswer;
import dev.keelson.machine.disk.PrivateFiles;
import dev.keelson.raft.InvariantViolation;
import dev.keelson.server.Machine;
import dev.keelson.server.admin.DirectoryRestore;
import dev.keelson.server.admin.Salvage;
import dev.keelson.server.config.ConfigException;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.server.datadir.DataDirectory;
import dev.keelson.server.support.ShellCommand;
import dev.keelson.storage.mvcc.engine.EngineException;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** {@code snapshot salvage}: saves what is readable in a corrupt data directory. */
final class SnapshotSalvageCommand implements LocalCommand {
  /** As for the keys that {@code undo} and {@code import} skip. */
  private static final int INCOMPLETE = 6;

  private static final String LIST_SUFFIX = ".lost";
  private static final Flag WAL_DIR =
      Flag.text("wal-dir", "", "WAL directory, if it is outside DATA_DIR");
  private static final Flag INCLUDE_UNCOMMITTED =
      Flag.on(
          "include-uncommitted",
          "also apply WAL entries that the member did not know as committed");
  private static final Flag ALLOW_STALE_STATE =
      Flag.on(
          "allow-stale-state",
          "write a snapshot without authentication even if the member may have had it enabled");

  @Override
  public String name() {
    return "snapshot salvage";
  }

  @Override
  public String synopsis() {
    return "DATA_DIR FILE";
  }

  @Override
  public String summary() {
    return "save the readable keys of a corrupt data directory, and list the others in FILE.lost";
  }

  @Override
  public List<Flag> flags() {
    return List.of(WAL_DIR, INCLUDE_UNCOMMITTED, ALLOW_STALE_STATE);
  }

  @Override
  public List<Format> formats() {
    return List.of(Format.SIMPLE, Format.JSON);
  }

  @Override
  public int run(Arguments arguments, Session session) throws CtlException {
    var words = arguments.words();
    if (words.size() != 2 || words.contains("")) {
      throw CtlException.badArgs("snapshot salvage needs a data directory and a snapshot file");
    }
    var source =
        new DirectoryRestore.Source(
            RawText.path(words.getFirst()),
            Optional.of(arguments.text(WAL_DIR.name())).filter(dir -> !dir.isEmpty()).map(Path::of),
            arguments.isOn(INCLUDE_UNCOMMITTED.name()));
    Path file = RawText.path(words.getLast());
    try {
      var tools = Machine.own(ServerConfig.of("--data-dir=" + words.getFirst())).storage();
      Path folder =
          folderOf(file, DataDirectory.of(tools.disk(), source.dataDir(), source.walDir()));
      Path scratch = Files.createTempDirectory(folder, "keelson-salvage-");
      try (var salvage = Salvage.of(tools, source, scratch)) {
        requireKnownAuth(salvage, arguments);
        var answer = save(salvage, scratch, file);
        tools.disk().syncDirectory(folder);
        session.printer().answer(answer);
        return answer.isComplete() ? 0 : INCOMPLETE;
      } finally {
        tools.disk().deleteTree(scratch);
      }
    } catch (ConfigException e) {
      throw CtlException.failed(e.line());
    } catch (AccessDeniedException e) {
      throw CtlException.failed("permission denied: " + e.getFile());
    } catch (IOException e) {
      throw CtlException.failed(String.valueOf(e.getMessage()));
    } catch (EngineException
        | UncheckedIOException
        | IllegalStateException
        | InvariantViolation e) {
      throw CtlException.failed("failed to salvage " + source.dataDir() + ": " + e.getMessage());
    }
  }

  private static Path listOf(Path file) {
    return file.resolveSibling(file.getFileName() + LIST_SUFFIX);
  }

  /** Checks the target before the long read. */
  private static Path folderOf(Path file, DataDirectory source) throws CtlException, IOException {
    for (Path target : List.of(file, listOf(file))) {
      if (Files.exists(target, LinkOption.NOFOLLOW_LINKS)) {
        throw CtlException.failed(target + " already exists: choose another file name");
      }
    }
    Path folder = file.toAbsolutePath().resolveSibling("");
    if (!Files.isDirectory(folder)) {
      throw CtlException.failed("the directory " + folder + " does not exist");
    }
    // Each of them may be a link to another volume.
    for (Path read : List.of(source.root(), source.home(), source.store(), source.wal())) {
      if (Files.exists(read) && folder.toRealPath().startsWith(read.toRealPath())) {
        throw CtlException.failed(
            "%s is inside %s, which must stay unchanged: choose another directory"
                .formatted(file, read));
      }
    }
    return folder;
  }

  private static void requireKnownAuth(Salvage salvage, Arguments arguments) throws CtlException {
    if (salvage.hasStaleSettings()
        && !salvage.isAuthEnabled()
        && !arguments.isOn(ALLOW_STALE_STATE.name())) {
      throw CtlException.failed(
          "the current users and roles cannot be salvaged, so the snapshot would have"
              + " authentication disabled although it may have been enabled. Pass"
              + " --allow-stale-state to accept that, and check authentication before clients"
              + " connect"
              + salvage.warnings().stream()
                  .map(cause -> ". Cause: " + cause)
                  .findFirst()
                  .orElse(""));
    }
  }

  /** The snapshot gets its name last, so it never exists without its list. */
  private static SalvageAnswer save(Salvage salvage, Path scratch, Path file) throws IOException {
    var options = Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
    Path newSnapshot = scratch.resolve("snapshot");
    Path newList = scratch.resolve("list");
    try (var snapshot = PrivateFiles.open(newSnapshot, options);
        var list = PrivateFiles.open(newList, options)) {
      var snapshotOut = new BufferedOutputStream(Channels.newOutputStream(snapshot), 1 << 18);
      var listOut = new BufferedOutputStream(Channels.newOutputStream(list));
      long keys = salvage.writeSnapshot(snapshotOut);
      var losses = new LossList(listOut);
      salvage.losses().forEach(losses);
      snapshotOut.flush();
      listOut.flush();
      snapshot.force(true);
      list.force(true);
      Path _ = Files.move(newList, listOf(file));
      Path _ = Files.move(newSnapshot, file);
      String bump = "--bump-revision=" + salvage.bumpRevision();
      var restore =
          ShellCommand.of("keelson snapshot restore", file.toString())
              .with(bump, "--mark-compacted");
      return new SalvageAnswer(
          file.toString(),
          listOf(file).toString(),
          salvage.isComplete() && losses.isEmpty(),
          salvage.revision(),
          losses.counts(keys),
          salvage.isAuthEnabled(),
          salvage.bumpRevision(),
          FollowUp.NONE.command(restore),
          salvage.warnings());
    }
  }
}
