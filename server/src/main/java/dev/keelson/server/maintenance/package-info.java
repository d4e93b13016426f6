/** Background maintenance: compaction, disk space, corruption checks and certificate reloading. */
@NullMarked
package dev.keelson.server.maintenance;

import org.jspecify.annotations.NullMarked;
