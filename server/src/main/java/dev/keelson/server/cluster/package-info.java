/** Cluster membership: member IDs, names and URLs, and the initial membership at bootstrap. */
@NullMarked
package dev.keelson.server.cluster;

import org.jspecify.annotations.NullMarked;
