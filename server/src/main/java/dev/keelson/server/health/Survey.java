package dev.keelson.server.health;

import dev.keelson.server.cluster.MemberTable;
import java.util.Set;

/**
 * The result of querying every peer URL. It adds what pings do not show: a process that rejoins
 * under a new ID, and the corruption of a member of 0.3.0.
 *
 * @param number counts the surveys of this process
 * @param ready the other members that run on their own data, have a leader and are not corrupt
 */
public record Survey(
    long number, MemberTable table, Set<Long> ready, Set<Long> corrupt, Set<Long> rejoining) {}
