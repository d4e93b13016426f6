package dev.keelson.server.backup;

import dev.keelson.machine.time.Clock;
import dev.keelson.raft.RandomSource;
import dev.keelson.storage.mvcc.ReadView;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * What backups are made of.
 *
 * @param leadsInTerm the term in which this member leads and has applied all earlier ones; or 0
 * @param followsInTerm the term in which this member follows a leader and has caught up; or 0
 * @param barriers each becomes true once the store has all that was committed before it was made
 * @param epochSeconds the cluster's clock, which labels backups and never orders them
 * @param wholeStateBytes leases, users and roles up to this size are saved whole at each change,
 *     which earlier releases can restore too
 */
public record BackupSource(
    Supplier<ReadView> views,
    LongSupplier leadsInTerm,
    LongSupplier followsInTerm,
    Supplier<BooleanSupplier> barriers,
    long clusterId,
    BackupWriters disks,
    ReadRate rate,
    Clock clock,
    LongSupplier epochSeconds,
    RandomSource random,
    int wholeStateBytes) {}
