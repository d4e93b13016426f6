/**
 * Startup: decides how a member enters its cluster, and opens its data. {@link
 * dev.keelson.server.bootstrap.MemberStorage#open} goes through these cases in order.
 *
 * <ol>
 *   <li><b>Import.</b> The data directory holds etcd's data. {@code restore.EtcdTakeover} converts
 *       it, and the member continues as in a restart.
 *   <li><b>Recover.</b> With {@code --force-new-cluster}, {@code recovery.ForcedCluster} removes
 *       all other members from the data, and the member continues as in a restart.
 *   <li><b>One volume is missing.</b> A member with {@code --wal-dir} has only its WAL or only its
 *       store. If the cluster can take it back, it moves the rest aside and rejoins. Otherwise it
 *       refuses to start, as it does if {@code --wal-dir} was changed ({@code WalLocation}).
 *   <li><b>Restart.</b> The directory holds a member file. The stored identity and membership
 *       apply, not the {@code --initial-cluster} flags. If an earlier run recorded that the cluster
 *       excluded this data ({@code ExclusionHandler}), {@code Readmission} either moves the data
 *       aside so that the member rejoins, or refuses to start.
 *   <li><b>Relocate.</b> A restart under another name or at other peer URLs. {@code Relocation}
 *       refuses it if the member would run twice or split from its running cluster.
 *   <li><b>Restore.</b> {@code keelson snapshot restore} writes the directory before the member
 *       runs ({@code restore.SnapshotRestore}), so the first start is a restart. {@code
 *       BootstrapChecks} then verifies that the peers started from the same data.
 *   <li><b>No data.</b> {@code BootstrapPlan} finds the peers from the flags or by discovery,
 *       queries them, and chooses one of three cases.
 *       <ol>
 *         <li><b>Rejoin.</b> The cluster knows that this member has run before. The member returns
 *             as a learner with a new ID ({@code rejoin.Rejoin}), unless {@code --rejoin=false}.
 *         <li><b>Join.</b> With {@code --initial-cluster-state=existing}, the member takes the ID
 *             that {@code member add} assigned to its peer URLs.
 *         <li><b>Bootstrap.</b> With {@code --initial-cluster-state=new}, all members derive the
 *             same IDs from their flags. {@code BackupGuard} refuses to create a new cluster while
 *             the backup location holds backups.
 *       </ol>
 * </ol>
 */
@NullMarked
package dev.keelson.server.bootstrap;

import org.jspecify.annotations.NullMarked;
