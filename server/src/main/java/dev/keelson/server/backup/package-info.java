/**
 * Backups for point-in-time restore: full backups in etcd's snapshot format, and the changes
 * between them.
 */
@NullMarked
package dev.keelson.server.backup;

import org.jspecify.annotations.NullMarked;
