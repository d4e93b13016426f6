package dev.keelson.cli.ctl;

import dev.keelson.cli.ctl.print.Escaped;
import dev.keelson.cli.ctl.print.RawText;
import dev.keelson.etcd.bolt.BoltException;
import dev.keelson.server.Machine;
import dev.keelson.server.admin.DirectoryRestore;
import dev.keelson.server.admin.RevisionBump;
import dev.keelson.server.admin.SnapshotRestore;
import dev.keelson.server.backup.SavedStore;
import dev.keelson.server.backup.Wanted;
import dev.keelson.server.cluster.ClusterBirth;
import dev.keelson.server.config.ConfigException;
import dev.keelson.server.config.ServerConfig;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** {@code snapshot restore}: makes the data directory of a new cluster's member from a snapshot. */
final class SnapshotRestoreCommand implements LocalCommand {
  private static final Flag NAME = Flag.text("name", "default", "name of the member");
  private static final Flag DATA_DIR =
      Flag.text("data-dir", "", "data directory to create (default <name>.keelson)");
  private static final Flag WAL_DIR =
      Flag.text("wal-dir", "", "WAL directory, if it is outside the data directory");
  private static final Flag INITIAL_CLUSTER =
      Flag.text("initial-cluster", "", "all members of the new cluster, as name=peer URL,...");
  private static final Flag TOKEN =
      Flag.text(
          "initial-cluster-token", "etcd-cluster", "token that makes the new cluster's IDs unique");
  private static final Flag PEER_URLS =
      Flag.text("initial-advertise-peer-urls", "http://localhost:2380", "peer URLs of the member");
  private static final Flag SKIP_HASH_CHECK =
      Flag.on(
          "skip-hash-check",
          "skip the checksum check; required for a database copied from a data directory");
  private static final Flag BUMP_REVISION =
      Flag.number(
          "bump-revision",
          0,
          "increase the revision by this amount, or a multiple that exceeds all backups; requires"
              + " --mark-compacted");
  private static final Flag ABOVE_REVISION =
      Flag.number(
          "above-revision",
          0,
          "with --bump-revision: also exceed this revision, which clients have seen");
  private static final Flag MARK_COMPACTED =
      Flag.on(
          "mark-compacted", "mark all earlier revisions as compacted; requires --bump-revision");
  private static final Flag REVISION =
      new Flag(
          "revision",
          "",
          Flag.Kind.NUMBER,
          "",
          "restore this revision from a backup directory or bucket, instead of the newest");
  private static final Flag TIME =
      Flag.text("time", "", "restore to this point in time, such as 2026-12-24T10:00:00Z");
  private static final Flag TIMELINE =
      Flag.text("timeline", "", "the timeline to restore, if the backups hold several");
  private static final Flag HISTORY = Flag.text("history", "", "the same as --timeline");
  private static final Flag ALLOW_STALE_STATE =
      Flag.on(
          "allow-stale-state",
          "accept older users, roles, leases and alarms if those of the revision were not saved");
  private static final Flag SOURCE_WAL_DIR =
      Flag.text("source-wal-dir", "", "WAL directory of the stopped member to restore from");
  private static final Flag INCLUDE_UNCOMMITTED =
      Flag.on(
          "include-uncommitted",
          "also apply WAL entries that the stopped member did not know as committed");
  private static final Flag MEMORY_MAP =
      Flag.number("initial-memory-map-size", 0, "ignored; accepted for compatibility");

  /** Those that a member has as well. */
  private static final List<Flag> OF_MEMBER =
      List.of(NAME, WAL_DIR, INITIAL_CLUSTER, TOKEN, PEER_URLS);

  @Override
  public String name() {
    return "snapshot restore";
  }

  @Override
  public String synopsis() {
    return "FILE";
  }

  @Override
  public String summary() {
    return "create a member of a new cluster from a snapshot, backups or a stopped data directory";
  }

  @Override
  public List<Flag> flags() {
    var flags = new ArrayList<>(List.of(DATA_DIR));
    flags.addAll(OF_MEMBER);
    flags.addAll(
        List.of(
            REVISION,
            TIME,
            TIMELINE,
            HISTORY,
            ALLOW_STALE_STATE,
            SOURCE_WAL_DIR,
            INCLUDE_UNCOMMITTED));
    flags.add(BackupFlags.IDENTITY);
    flags.addAll(
        List.of(SKIP_HASH_CHECK, BUMP_REVISION, ABOVE_REVISION, MARK_COMPACTED, MEMORY_MAP));
    return flags;
  }

  @Override
  public int run(Arguments arguments, Session session) throws CtlException {
    String from = arguments.onlyWord("snapshot restore requires exactly one argument");
    var bump = bump(arguments, session.call());
    var request =
        new SavedStore.Request(
            wanted(arguments), timeline(arguments), arguments.isOn(ALLOW_STALE_STATE.name()));
    try {
      var config = config(arguments, session);
      var restored = restore(from, arguments, request, bump, config);
      restored.warnings().forEach(warning -> session.terminal().say("Warning: " + warning));
      session
          .terminal()
          .say(
              "restored revision %d into %s: member %x of the new cluster %x"
                  .formatted(
                      restored.revision(),
                      config.identity().dataDir(),
                      restored.identity().memberId(),
                      restored.identity().clusterId()));
      if (session.call().isEtcds()) {
        logLikeEtcdutl(from, config, session);
      }
      return 0;
    } catch (ConfigException e) {
      throw CtlException.failed(e.line());
    } catch (NoSuchFileException e) {
      throw CtlException.failed("open " + e.getFile() + ": no such file or directory");
    } catch (IOException e) {
      // Scripts look for etcdutl's "Error: expected sha256".
      String line =
          session.call().isEtcds()
                  && e instanceof BoltException bolt
                  && bolt.place().equals("digest")
              ? bolt.reason()
              : String.valueOf(e.getMessage());
      throw CtlException.ofLines(CtlException.FAILED, Escaped.message(line)); // may list histories
    }
  }

  private static void logLikeEtcdutl(String from, ServerConfig config, Session session) {
    var initial = config.initialCluster();
    var table = ClusterBirth.tableOf(initial.peerUrls(), initial.token());
    for (var member : table.members()) {
      EtcdLog.info(
          session,
          "added member",
          json ->
              json.text("cluster-id", Long.toHexString(table.clusterId()))
                  .text("added-peer-id", Long.toHexString(member.id()))
                  .texts("added-peer-peer-urls", member.peerUrls()));
    }
    String dataDir = config.identity().dataDir().toString();
    EtcdLog.info(
        session, "restored snapshot", json -> json.text("path", from).text("data-dir", dataDir));
  }

  private static SnapshotRestore.Restored restore(
      String from,
      Arguments arguments,
      SavedStore.Request request,
      RevisionBump bump,
      ServerConfig config)
      throws CtlException, IOException {
    var tools = Machine.own(config).storage();
    boolean isPointInTime =
        !(request.wanted() instanceof Wanted.Newest) || request.history().isPresent();
    // A data directory that is also the member's --backup-dir has the newer data itself.
    if (!isPointInTime && DirectoryRestore.isDataDirectory(tools.disk(), RawText.path(from))) {
      var source =
          new DirectoryRestore.Source(
              RawText.path(from),
              text(arguments, SOURCE_WAL_DIR).map(Path::of),
              arguments.isOn(INCLUDE_UNCOMMITTED.name()));
      return DirectoryRestore.run(tools, source, bump, config);
    }
    for (Flag flag : List.of(SOURCE_WAL_DIR, INCLUDE_UNCOMMITTED)) {
      if (arguments.isGiven(flag.name())) {
        throw CtlException.badArgs(
            "--%s applies only to the newest state of a Keelson data directory"
                .formatted(flag.name()));
      }
    }
    var identities = BackupArgument.identities(arguments);
    var backups = BackupArgument.open(from, identities);
    if (backups.isPresent()) {
      try (var place = backups.get()) {
        return SnapshotRestore.run(tools, place, request, bump, config);
      }
    }
    if (isPointInTime) {
      throw CtlException.failed(
          from
              + " is not a backup location: --revision, --time and --timeline do not apply to a"
              + " snapshot file");
    }
    boolean skipHashCheck = arguments.isOn(SKIP_HASH_CHECK.name());
    var source = new SnapshotRestore.Source(RawText.path(from), skipHashCheck, bump, identities);
    return SnapshotRestore.run(tools, source, config);
  }

  private static Optional<String> text(Arguments arguments, Flag flag) {
    return Optional.of(arguments.text(flag.name())).filter(text -> !text.isEmpty());
  }

  private static Optional<String> timeline(Arguments arguments) throws CtlException {
    if (arguments.isGiven(TIMELINE.name()) && arguments.isGiven(HISTORY.name())) {
      throw CtlException.badArgs("--timeline and --history cannot be used together");
    }
    return text(arguments, TIMELINE).or(() -> text(arguments, HISTORY));
  }

  private static Wanted wanted(Arguments arguments) throws CtlException {
    boolean byRevision = arguments.isGiven(REVISION.name());
    boolean byTime = arguments.isGiven(TIME.name());
    if (byRevision && byTime) {
      throw CtlException.badArgs("--revision and --time cannot be used together");
    }
    if (byRevision) {
      return new Wanted.AtRevision(arguments.number(REVISION.name()));
    }
    if (!byTime) {
      return new Wanted.Newest();
    }
    String text = arguments.text(TIME.name());
    try {
      return new Wanted.AtTime(OffsetDateTime.parse(text).toInstant());
    } catch (DateTimeParseException e) {
      throw CtlException.badArgs(
          "--time="
              + text
              + ": must be a timestamp with a time zone, such as 2026-12-24T10:00:00Z");
    }
  }

  private static RevisionBump bump(Arguments arguments, Invocation call) throws CtlException {
    long bump = arguments.number(BUMP_REVISION.name());
    boolean compacted = arguments.isOn(MARK_COMPACTED.name());
    if (bump < 0) {
      throw CtlException.badArgs("--bump-revision must not be negative");
    }
    if (bump > 0 != compacted) {
      // etcdutl's message names a flag that does not exist.
      String flag = call.isEtcds() ? "revision-bump" : BUMP_REVISION.name();
      throw CtlException.badArgs(
          compacted
              ? "--mark-compacted disallowed if --bump-revision is 0"
              : "--mark-compacted required if --" + flag + " > 0");
    }
    long issued = arguments.number(ABOVE_REVISION.name());
    if (issued < 0 || (issued > 0 && bump == 0)) {
      throw CtlException.badArgs("--above-revision must be positive, and requires --bump-revision");
    }
    return new RevisionBump(bump, issued);
  }

  /** The member's own settings, read by its own rules. */
  private static ServerConfig config(Arguments arguments, Session session) throws ConfigException {
    var flags = new ArrayList<String>();
    String dataDir = arguments.text(DATA_DIR.name());
    String ending = session.call().program() == Program.KEELSON ? ".keelson" : ".etcd";
    flags.add("--data-dir=" + (dataDir.isEmpty() ? arguments.text(NAME.name()) + ending : dataDir));
    for (Flag flag : OF_MEMBER) {
      if (arguments.isGiven(flag.name())) {
        flags.add("--" + flag.name() + "=" + arguments.text(flag.name()));
      }
    }
    if (flags.stream().anyMatch(flag -> flag.contains("https://") || flag.contains("unixs://"))) {
      flags.add("--peer-auto-tls"); // certificates are for the member to show once it runs
    }
    return ServerConfig.of(flags.toArray(String[]::new));
  }
}
