package dev.keelson.server.observability.watchdog;

/**
 * A worker without progress.
 *
 * @param core whether the member can serve no client meanwhile
 */
public record Stall(String worker, boolean core, long seconds) {}
