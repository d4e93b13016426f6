package dev.keelson.server.maintenance.usage;

import dev.keelson.server.replication.PeerSurvey;

/** The sources of a running member's usage figures. */
public record MemberUsage(SpaceScan space, LoadTables load, PeerSurvey survey) {}
