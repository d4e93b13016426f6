/**
 * Disaster recovery after permanent quorum loss: compares the surviving data directories, and turns
 * the newest into a single-member cluster.
 */
@NullMarked
package dev.keelson.server.bootstrap.recovery;

import org.jspecify.annotations.NullMarked;
