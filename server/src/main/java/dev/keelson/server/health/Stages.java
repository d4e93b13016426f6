package dev.keelson.server.health;

/**
 * The state of the WAL writer and the apply loop at one tick.
 *
 * @param walBusyMillis for how long the writer has worked on its current batch
 * @param unsyncedBytes appended to the WAL since its last sync
 * @param handedIndex of the last entry that the apply loop was given
 * @param applySteps changes while the apply loop makes progress, also within one command
 * @param runningIndex of the entry that it is applying
 */
public record Stages(
    long walBusyMillis, long unsyncedBytes, long handedIndex, long applySteps, long runningIndex) {}
