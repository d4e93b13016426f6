package dev.keelson.cli.recover;

import dev.keelson.cli.ctl.Arguments;
import dev.keelson.cli.ctl.CtlException;
import dev.keelson.cli.ctl.Flag;
import dev.keelson.cli.ctl.FollowUp;
import dev.keelson.cli.ctl.LocalCommand;
import dev.keelson.cli.ctl.PortProbe;
import dev.keelson.cli.ctl.Session;
import dev.keelson.cli.ctl.print.Columns;
import dev.keelson.server.Machine;
import dev.keelson.server.admin.CorruptDirectoryException;
import dev.keelson.server.admin.PeerMembers;
import dev.keelson.server.admin.StoppedMember;
import dev.keelson.server.admin.Survivors;
import dev.keelson.server.cluster.Member;
import dev.keelson.server.cluster.PeerUrl;
import dev.keelson.server.config.ConfigException;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.server.datadir.StorageEnvironment;
import dev.keelson.server.support.ShellCommand;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * {@code recover}: shows what stopped members hold, and makes the newest the only member of its
 * cluster. That gives up the others, so the operator must name them.
 */
public final class RecoverCommand implements LocalCommand {
  private static final Flag WITHOUT =
      Flag.list(
          "without",
          "",
          "permanently lost voters, comma-separated; without this flag nothing is changed");
  private static final Flag BUMP_REVISION =
      Flag.number(
          "bump-revision",
          0,
          "increase the revision by this amount and compact all earlier revisions");
  private static final Flag WAL_DIR =
      Flag.text("wal-dir", "", "WAL directory, if it is outside DATA_DIR");

  private static final String SALVAGE = CorruptDirectoryException.ADVICE;
  private static final String OMIT_CORRUPT =
      "omit the corrupt directories to recover from an intact one. This loses the entries after its"
          + " INDEX.";

  /** No cluster comes near it by writes, and room for many such is left. */
  private static final long MAX_BUMP = 1_000_000_000_000_000L;

  @Override
  public String name() {
    return "recover";
  }

  @Override
  public String synopsis() {
    return "DATA_DIR...";
  }

  @Override
  public String summary() {
    return "rebuild the cluster from one member after permanent quorum loss";
  }

  @Override
  public List<Flag> flags() {
    return List.of(WITHOUT, BUMP_REVISION, WAL_DIR);
  }

  @Override
  public int run(Arguments arguments, Session session) throws CtlException {
    check(arguments);
    var members = new ArrayList<StoppedMember>();
    try {
      var tools =
          Machine.own(ServerConfig.of("--data-dir=" + arguments.words().getFirst())).storage();
      String walDir = arguments.text(WAL_DIR.name());
      for (String dataDir : arguments.words()) {
        members.add(
            StoppedMember.open(
                tools,
                Path.of(dataDir),
                walDir.isEmpty() ? Optional.empty() : Optional.of(Path.of(walDir))));
      }
      // Also before a refusal: the operator chooses between histories by this table.
      show(session, members);
      var corrupt = findCorrupt(session, tools, members);
      // Of equally new members, the first is chosen.
      members.sort(Comparator.comparing(corrupt::contains));
      return new Run(session, Survivors.of(members), corrupt, arguments).run();
    } catch (ConfigException e) {
      throw CtlException.failed(e.line());
    } catch (AccessDeniedException e) {
      throw CtlException.failed("permission denied: " + e.getFile());
    } catch (IOException | UncheckedIOException e) {
      throw CtlException.failed(String.valueOf(e.getMessage()));
    } finally {
      members.forEach(StoppedMember::close);
    }
  }

  private static List<StoppedMember> findCorrupt(
      Session session, StorageEnvironment tools, List<StoppedMember> members) throws IOException {
    var corrupt = new ArrayList<StoppedMember>();
    for (var member : members) {
      var error = member.findCorruption(tools);
      if (error.isPresent()) {
        corrupt.add(member);
        session
            .out()
            .escapedLine(
                "Warning: the store of %s is corrupt: %s".formatted(member.name(), error.get()));
      }
    }
    return corrupt;
  }

  private static void check(Arguments arguments) throws CtlException {
    if (arguments.words().isEmpty()) {
      throw CtlException.badArgs("recover needs the data directory of a stopped member");
    }
    if (arguments.words().size() > 1 && arguments.isGiven(WAL_DIR.name())) {
      throw CtlException.badArgs("--wal-dir needs exactly one data directory");
    }
    long bump = arguments.number(BUMP_REVISION.name());
    if (bump < 0 || bump > MAX_BUMP) {
      throw CtlException.badArgs("--bump-revision must be between 0 and " + MAX_BUMP);
    }
  }

  private static void show(Session session, List<StoppedMember> members) throws IOException {
    var rows = new ArrayList<List<String>>();
    rows.add(List.of("MEMBER", "TERM", "INDEX", "REVISION", "LAST WRITE", "DIRECTORY"));
    for (var member : members) {
      var content = member.latest();
      rows.add(
          List.of(
              member.name(),
              Long.toString(member.last().term()),
              Long.toString(member.last().index()),
              content.revision() == content.newestRevision()
                  ? Long.toString(content.revision())
                  : content.revision() + " to " + content.newestRevision(),
              ago(member.walDir()),
              member.dataDir().toString()));
    }
    Columns.print(session.out(), rows);
    session.out().line("");
  }

  /** When the log was written last, by the clock of the machine. */
  private static String ago(Path walDir) throws IOException {
    var newest = Instant.EPOCH;
    try (var files = Files.list(walDir)) {
      for (var file : files.toList()) {
        var at = Files.getLastModifiedTime(file).toInstant();
        newest = at.isAfter(newest) ? at : newest;
      }
    }
    var age = Duration.between(newest, Instant.now());
    if (age.toMinutes() < 1) {
      return Math.max(0, age.toSeconds()) + "s ago";
    }
    if (age.toHours() < 1) {
      return age.toMinutes() + "m ago";
    }
    return age.toDays() < 2 ? age.toHours() + "h ago" : age.toDays() + "d ago";
  }

  /** One run on members that can be compared. */
  private record Run(
      Session session, Survivors survivors, List<StoppedMember> corrupt, Arguments arguments) {
    int run() throws CtlException, IOException {
      if (survivors.areMajority() && !corrupt.isEmpty()) {
        return refuse(
            "These members are a majority. Copy their directories, and start them normally. If they"
                + " cannot serve, "
                + (hasIntactMember() ? OMIT_CORRUPT : "restore a backup. " + SALVAGE));
      }
      if (survivors.areMajority()) {
        return refuse(
            "A majority of the cluster (%s) has its data. Start %s normally; no data is lost."
                .formatted(
                    names(survivors.all().stream().map(StoppedMember::name).toList()),
                    survivors.all().size() == 1 ? "it" : "them"));
      }
      var running = runningMembers();
      if (!running.isEmpty()) {
        return refuse(
            ("The cluster seems to have a quorum, with %s running. A recovery would create"
                    + " a second cluster with the same ID. Stop those members first.")
                .formatted(names(running.stream().map(Member::nameOrId).toList())));
      }
      boolean isSalvage = corrupt.contains(survivors.newest());
      if (isSalvage) {
        checkSalvage();
      }
      if (!arguments.isGiven(WITHOUT.name())) {
        advise();
        return 0;
      }
      requireAllNamed();
      survivors.recover(arguments.number(BUMP_REVISION.name()));
      if (isSalvage) {
        say(survivors.newest().name() + " is now the only member of the cluster.");
      } else {
        tellWhatNow();
      }
      return 0;
    }

    private boolean hasIntactMember() {
      return corrupt.size() < survivors.all().size();
    }

    /** A store with corrupt blocks is used only if the operator offers no intact one. */
    private void checkSalvage() throws CtlException {
      if (hasIntactMember()) {
        throw CtlException.failed("the newest data is corrupt: " + OMIT_CORRUPT + " " + SALVAGE);
      }
      if (arguments.number(BUMP_REVISION.name()) > 0) {
        throw CtlException.failed(
            "--bump-revision needs an intact store, because its compaction would stop the member");
      }
      say("Prefer a backup, because the recovered member cannot read its corrupt blocks.");
      say(SALVAGE);
    }

    /** Without a peer certificate, the open ports of a quorum are the only sign under TLS. */
    private List<Member> runningMembers() {
      var listening =
          survivors.missing().stream()
              .filter(
                  member ->
                      member.peerUrls().stream()
                          .filter(PeerUrl::isHttps)
                          .anyMatch(url -> PortProbe.of(url) == PortProbe.OPEN))
              .toList();
      long cluster = survivors.newest().clusterId();
      return survivors.isQuorum(listening)
          ? listening
          : survivors.missing().stream()
              .filter(member -> PeerMembers.hasLeader(member, cluster, Duration.ofSeconds(2)))
              .toList();
    }

    private int refuse(String line) throws CtlException {
      if (arguments.isGiven(WITHOUT.name())) {
        throw CtlException.failed(line);
      }
      say(line);
      return 0;
    }

    private void say(String line) {
      session.out().escapedLine(line);
    }

    private void advise() {
      String newest = survivors.newest().name();
      var missing = missing();
      say("Nothing was changed. Of these members, " + newest + " has the newest data.");
      if (survivors.mayLackWrites()) {
        say(
            "It may lack recent writes that only %s acknowledged. If their data can still"
                    .formatted(names(missing))
                + " be read, pass those directories too.");
      } else if (hasIntactMember()) {
        say("It has every acknowledged write.");
      }
      say(
          "To continue with only %s and permanently remove the other members, run:"
              .formatted(newest));
      say("");
      var command =
          ShellCommand.of("keelson recover", arguments.words())
              .with("--without=" + String.join(",", missing));
      for (String flag : List.of(BUMP_REVISION.name(), WAL_DIR.name())) {
        if (arguments.isGiven(flag)) {
          command = command.with("--" + flag + "=" + arguments.text(flag));
        }
      }
      say("  " + FollowUp.NONE.command(command));
    }

    private List<String> missing() {
      return survivors.missing().stream().map(Member::nameOrId).toList();
    }

    /** Who gives up members must know which: one that was forgotten may have newer data. */
    private void requireAllNamed() throws CtlException {
      var named = arguments.list(WITHOUT.name());
      var missing = missing();
      for (String name : named) {
        if (!missing.contains(name)) {
          throw CtlException.failed(
              "--without=%s: %s is not a missing voter; the missing voters are %s"
                  .formatted(String.join(",", named), name, names(missing)));
        }
      }
      if (!named.containsAll(missing)) {
        throw CtlException.failed(
            "--without=%s: the data of these voters is also missing: %s"
                .formatted(
                    String.join(",", named),
                    names(missing.stream().filter(name -> !named.contains(name)).toList())));
      }
    }

    private void tellWhatNow() {
      var newest = survivors.newest();
      say(
          ("%s is now the only member of the cluster. Start it normally, then add the"
                      + " others, one")
                  .formatted(newest.name())
              + " at a time:");
      say("");
      newest.latest().members().find(newest.id()).stream()
          .flatMap(member -> member.clientUrls().stream())
          .limit(1)
          .flatMap(url -> FollowUp.exports(url, session.environment()).stream())
          .forEach(export -> say("  " + export));
      for (var other : survivors.others()) {
        var add =
            ShellCommand.of("keelson member add", other.isStarted() ? other.name() : "NAME")
                .with("--auto-promote", "--peer-urls=" + String.join(",", other.peerUrls()));
        say("  " + FollowUp.NONE.command(add));
      }
      say("");
      say("Start each with an empty data directory, and pass the printed settings as flags. It");
      say("becomes a voter once it has caught up. Never start a member on the old directories.");
    }

    private static String names(List<String> names) {
      return names.size() < 2
          ? String.join("", names)
          : names.stream().limit(names.size() - 1L).collect(Collectors.joining(", "))
              + " and "
              + names.getLast();
    }
  }
}
