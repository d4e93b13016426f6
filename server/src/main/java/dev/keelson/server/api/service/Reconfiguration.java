package dev.keelson.server.api.service;

import dev.keelson.server.cluster.ReconfigurationRules;
import dev.keelson.server.replication.replica.MembershipLog;
import java.util.function.LongSupplier;

/**
 * What changes of the members stand on.
 *
 * @param epochSeconds the cluster's clock: it enters IDs, and decides nothing about members
 */
public record Reconfiguration(
    ReconfigurationRules rules, MembershipLog log, LongSupplier epochSeconds) {}
