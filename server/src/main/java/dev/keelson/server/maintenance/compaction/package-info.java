/** Automatic compaction, by age or by number of revisions. */
@NullMarked
package dev.keelson.server.maintenance.compaction;

import org.jspecify.annotations.NullMarked;
