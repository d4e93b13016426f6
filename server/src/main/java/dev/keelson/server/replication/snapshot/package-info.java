/**
 * Creates snapshots for followers that are too far behind, and installs received snapshots in place
 * of the store.
 */
@NullMarked
package dev.keelson.server.replication.snapshot;

import org.jspecify.annotations.NullMarked;
