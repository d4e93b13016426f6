package dev.keelson.server.bootstrap;

import static dev.keelson.server.bootstrap.StartupCase.Flags.BACKUPS;
import static dev.keelson.server.bootstrap.StartupCase.Flags.EXISTING;
import static dev.keelson.server.bootstrap.StartupCase.Flags.FORCE;
import static dev.keelson.server.bootstrap.StartupCase.Flags.MISADDRESSED;
import static dev.keelson.server.bootstrap.StartupCase.Flags.NAMED_B;
import static dev.keelson.server.bootstrap.StartupCase.Flags.NEW;
import static dev.keelson.server.bootstrap.StartupCase.Flags.NO_REJOIN;
import static dev.keelson.server.bootstrap.StartupCase.Flags.RENAMED;
import static dev.keelson.server.bootstrap.StartupCase.Flags.WAL_DIR;
import static dev.keelson.server.bootstrap.StartupCase.Peers.ADDED_A;
import static dev.keelson.server.bootstrap.StartupCase.Peers.KNOW_A;
import static dev.keelson.server.bootstrap.StartupCase.Peers.ONLY_B_KNOWS_A;
import static dev.keelson.server.bootstrap.StartupCase.Peers.REPLACED_A;
import static dev.keelson.server.bootstrap.StartupCase.Peers.SILENT;

import dev.keelson.server.bootstrap.StartupCase.Flags;
import dev.keelson.server.bootstrap.StartupCase.Peers;
import dev.keelson.server.bootstrap.StartupPlan.Bootstrap;
import dev.keelson.server.bootstrap.StartupPlan.CreateStore;
import dev.keelson.server.bootstrap.StartupPlan.FinishImport;
import dev.keelson.server.bootstrap.StartupPlan.ForceNewCluster;
import dev.keelson.server.bootstrap.StartupPlan.ImportEtcd;
import dev.keelson.server.bootstrap.StartupPlan.Join;
import dev.keelson.server.bootstrap.StartupPlan.MoveAside;
import dev.keelson.server.bootstrap.StartupPlan.Rejoin;
import dev.keelson.server.bootstrap.StartupPlan.Restart;
import dev.keelson.server.bootstrap.StartupPlan.StartRestored;
import java.util.List;

/** Every decision of the planner, with an example and its row in the manual. */
final class StartupDecisions {
  /**
   * One row.
   *
   * @param key the class of a decision, or the reason of a refusal
   */
  record Row(Object key, StartupCase example, String situation, String result) {}

  private static final String REPLACE =
      "[replace the member](../operate/change-members.md#replace-a-member)";
  private static final String CAPITAL_REPLACE = REPLACE.replace("[r", "[R");

  static final List<Row> STARTS =
      List.of(
          row(
              Bootstrap.class,
              "missing",
              NEW,
              SILENT,
              "No data, `--initial-cluster-state=new`, and no peer knows this member with data",
              "**Bootstrap** as an initial member"),
          row(
              Join.class,
              "missing",
              EXISTING,
              ADDED_A,
              "No data, `--initial-cluster-state=existing`, and `member add` has added its peer"
                  + " URLs",
              "**Join** with the ID from `member add`"),
          row(
              Rejoin.class,
              "missing",
              NEW,
              KNOW_A,
              "No data, but a peer knows that a member of this name has had data",
              "**Rejoin** with a new ID, unless `--rejoin=false`"),
          row(
              MoveAside.class,
              "excluded FALSE_START, no client writes",
              NEW,
              KNOW_A,
              "The last run `started without the data that it had`, and another member is running",
              "Rename the data to `member.lost`, and rejoin"),
          row(
              MoveAside.class,
              "excluded OLD_COPY",
              NEW,
              KNOW_A,
              "The last run found that its data `was replaced automatically` or `is older than what"
                  + " it has acknowledged`, and a majority of the others is running",
              "Rename the data to `member.lost`, and rejoin"),
          row(
              MoveAside.class,
              "separate WAL of its successor",
              WAL_DIR,
              REPLACED_A,
              "With `--wal-dir`, one volume is missing or has returned after a rejoin, and the"
                  + " cluster can take the member back",
              "Rename the rest to `*.lost`, and rejoin"),
          row(
              StartupPlan.Repair.class,
              "corrupt MEMBER",
              NEW,
              KNOW_A,
              "Entries, the vote or the identity are corrupt or missing, and a majority of the"
                  + " others is healthy",
              "**[Rejoin](../operate/corruption.md)** under a new ID, and keep the data in"
                  + " `member.lost`"),
          row(
              StartupPlan.ReplaceStore.class,
              "CURRENT lost",
              NEW,
              Peers.OFFER_STORE,
              "The store is corrupt, missing or diverged, and the WAL is intact",
              "**[Replace the store](../operate/corruption.md)** with that of a peer, and keep the"
                  + " ID"),
          row(
              Restart.class,
              "member",
              NEW,
              SILENT,
              "A member's data",
              "**Restart** with the stored ID and members; `--initial-cluster` is ignored. A new"
                  + " `--name` is recorded. The only member of a cluster also takes new peer URLs"
                  + " if it was renamed, restored or forced, or had the default URL"),
          row(
              StartRestored.class,
              "restored",
              NEW,
              SILENT,
              "Data that `snapshot restore` has written",
              "Start as a **restored** member, and check that the peers have the same data"),
          row(
              CreateStore.class,
              "interrupted after MEMBER",
              NEW,
              SILENT,
              "An identity without a store, as after an interrupted first start",
              "Create the store, and restart"),
          row(
              ImportEtcd.class,
              "etcd",
              NEW,
              SILENT,
              "The data of a stopped etcd member",
              "**Take over**: convert the data, keep the original as `member.etcd`, and restart"),
          row(
              FinishImport.class,
              "interrupted import",
              NEW,
              SILENT,
              "`member.part` and `member.etcd`, after an interrupted takeover",
              "Finish the takeover, and restart"),
          row(
              ForceNewCluster.class,
              "member",
              FORCE,
              SILENT,
              "A member's data, and `--force-new-cluster`",
              "**Force**: permanently remove all other members, and restart"));

  static final List<Row> REFUSALS =
      List.of(
          row(
              Refusal.OTHER_FILES,
              "other files",
              NEW,
              SILENT,
              "`member/` holds files, but no `MEMBER`" + " (`is not a Keelson data directory`)",
              "Check the path, or use an empty directory"),
          row(
              Refusal.UNUSABLE_DATA,
              "newer MEMBER",
              NEW,
              SILENT,
              "The data is in use, unreadable, from a newer version, or has another member's WAL"
                  + " (`has data format`, `is in use by another process`)",
              "Stop the other process, fix the permissions or `--wal-dir`, or start the version"
                  + " that wrote the data"),
          row(
              Refusal.INTERRUPTED_RESTORE,
              "interrupted restore",
              NEW,
              SILENT,
              "Only `member.part` exists" + " (`left by an interrupted restore`)",
              "Run the restore again, or delete it"),
          row(
              Refusal.AMBIGUOUS_ETCD_DATA,
              "only member.etcd",
              NEW,
              SILENT,
              "`member.etcd` exists, and `member/` is missing or also holds etcd's data"
                  + " (`contains the data of an etcd member`)",
              "Keep one of them, named `member`"),
          row(
              Refusal.ADDRESS_MISMATCH,
              "missing",
              MISADDRESSED,
              SILENT,
              "No data, and its URLs in `--initial-cluster` and `--initial-advertise-peer-urls` do"
                  + " not resolve to the same address"
                  + " (`resolves to a different address`, `failed to resolve host`)",
              "Correct the flags or DNS"),
          row(
              Refusal.CANNOT_JOIN,
              "missing",
              EXISTING,
              SILENT,
              "No data, `--initial-cluster-state=existing`, and no peer responds or the cluster has"
                  + " other members than the flags list"
                  + " (`cannot fetch cluster info from peer urls`, `member count is unequal`)",
              "Use the settings that `member add` printed"),
          row(
              Refusal.ID_ALREADY_USED,
              "missing",
              NO_REJOIN,
              KNOW_A,
              "No data, and its ID was removed, or has had data and cannot rejoin"
                  + " (`has already been bootstrapped`)",
              "Mount the volume, restore the same backup as its peers, or remove the member and add"
                  + " it again"),
          row(
              Refusal.BACKUPS_EXIST,
              "missing",
              BACKUPS,
              SILENT,
              "No data, no running cluster, and `--backup-dir` holds backups"
                  + " (`would start a new cluster`)",
              "Mount the volume, start the members with data, or restore. For a new cluster, use an"
                  + " empty `--backup-dir`"),
          row(
              Refusal.CANNOT_FORCE,
              "forced, members added since",
              FORCE,
              SILENT,
              "`--force-new-cluster` was also set at the last start and another member responds or"
                  + " there are more than two voters, or the data is incomplete or a removed"
                  + " member's (`was already applied at an earlier start`)",
              "Remove the flag, or use other data"),
          row(
              Refusal.CANNOT_REJOIN_YET,
              "excluded OLD_COPY",
              NEW,
              SILENT,
              "The data was replaced or is outdated, and too few other members are running"
                  + " (`no other member responds`)",
              "Start the other members, and then this one"),
          row(
              Refusal.WOULD_SPLIT_CLUSTER,
              "restored alone",
              NEW,
              KNOW_A,
              "A single member with restored, renamed or no data, which a running cluster expects"
                  + " (`there would be two separate clusters`)",
              "To rejoin, start empty with all members in `--initial-cluster`. Otherwise restore"
                  + " all members, or add `--force-new-cluster` to use the data"),
          row(
              Refusal.DATA_OF_ANOTHER_MEMBER,
              "member",
              NAMED_B,
              SILENT,
              "The flags describe another member of the cluster, or the original of this copy is"
                  + " running"
                  + " (`belongs to member`, `is a copy of the data of member`)",
              "Mount the right volume, or stop the original"),
          row(
              Refusal.READ_ERROR,
              StartupCase.UNREADABLE,
              NEW,
              KNOW_A,
              "An embedded member cannot read a file (`the error may pass`). A server retries for 2"
                  + " minutes, and then repairs it",
              "Check the disk, and start the member again"),
          row(
              Refusal.REMOVED,
              "removed",
              NEW,
              SILENT,
              "An operator has removed the member" + " (`was permanently removed`)",
              "Move the data aside before you add the member again"),
          row(
              Refusal.CANNOT_REPAIR_YET,
              "corrupt MEMBER",
              NEW,
              ONLY_B_KNOWS_A,
              "An embedded member needs a repair, but the others are not ready (`other healthy"
                  + " voters`). A server waits instead",
              "Start the other members, and then this one"),
          row(
              Refusal.CORRUPT,
              "corrupt MEMBER",
              NO_REJOIN,
              SILENT,
              "A file is corrupt or missing, or the store and the WAL do not match, and no repair"
                  + " is possible (`is corrupt`)",
              CAPITAL_REPLACE + ". If it is the only one, [restore](../operate/restore.md)"),
          row(
              Refusal.DIVERGED,
              "only member, diverged",
              NEW,
              SILENT,
              "An earlier run found that the store differs from the cluster's, and no"
                  + " repair is possible (`cannot start from the data directory`)",
              CAPITAL_REPLACE),
          row(
              Refusal.WAL_DIR_CHANGED,
              "member",
              WAL_DIR,
              SILENT,
              "`--wal-dir` was added or removed" + " (`holds no WAL`)",
              "Set the flag as before, or move the WAL's files"),
          row(
              Refusal.WAL_LOST,
              "WAL lost",
              NO_REJOIN,
              SILENT,
              "The WAL in `member/` is missing, and no repair is possible" + " (`holds no WAL`)",
              "Mount it, or " + REPLACE),
          row(
              Refusal.VOLUME_MISSING,
              "separate WAL, WAL volume missing",
              WAL_DIR,
              SILENT,
              "With `--wal-dir`, one of the two volumes is missing, and no peer can take the member"
                  + " back"
                  + " (`restore the missing directory`)",
              "Mount the volume, or start the other members first"),
          row(
              Refusal.EXCLUDED,
              "excluded ONLY_COPY",
              NEW,
              SILENT,
              "The others lost writes that this member has (`keep this member's data`)",
              "Stop all members, and [recover](../operate/troubleshooting.md#quorum-loss) from this"
                  + " one. Save a snapshot of the others first if their newer writes matter"),
          row(
              Refusal.EXCLUDED,
              "excluded FORKED",
              NEW,
              SILENT,
              "This member and the leader have committed different entries (`compare their data"
                  + " directories`)",
              "Stop all members, compare them with `keelson recover`, and recover from one"),
          row(
              Refusal.EXCLUDED,
              "excluded CONFLICT, alone",
              NEW,
              SILENT,
              "One side started empty and accepted writes, so this data is from another timeline"
                  + " (`compare the data directories`)",
              "Mount the missing volumes. If this directory is the wrong one, "
                  + REPLACE
                  + ", with all members in `--initial-cluster`"),
          row(
              Refusal.EXCLUDED,
              "excluded SUPERSEDED",
              NEW,
              SILENT,
              "Its replacement runs at another address (`do not restart this member`)",
              "Disable the service on this machine"),
          row(
              Refusal.EXCLUDED,
              "excluded OLD_COPY",
              RENAMED,
              KNOW_A,
              "The data was replaced or is outdated, and the cluster cannot take the member back"
                  + " (`no member with its name`, `cannot form a quorum without it`)",
              CAPITAL_REPLACE
                  + ". Without a quorum, [recover](../operate/troubleshooting.md#quorum-loss) from"
                  + " the newest data"),
          row(
              Refusal.EXCLUDED,
              "excluded OLD_COPY",
              NO_REJOIN,
              SILENT,
              "The data would be renamed, but `--rejoin=false` is set or the directory has no"
                  + " `member/` (`move the data directory aside`)",
              CAPITAL_REPLACE));

  private StartupDecisions() {}

  private static Row row(
      Object key, String directory, Flags flags, Peers peers, String situation, String result) {
    return new Row(key, new StartupCase(directory, flags, peers), situation, result);
  }
}
