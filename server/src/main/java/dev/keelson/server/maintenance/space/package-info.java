/** Enforces the storage quota, monitors free disk space and reclaims space after compaction. */
@NullMarked
package dev.keelson.server.maintenance.space;

import org.jspecify.annotations.NullMarked;
