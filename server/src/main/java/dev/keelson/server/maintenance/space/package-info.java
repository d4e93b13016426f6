/** How much a member may store: the quota, and the disk under it. */
@NullMarked
package dev.keelson.server.maintenance.space;

import org.jspecify.annotations.NullMarked;
