/** Clusters of real processes under faults of machines and networks, used by real clients. */
@NullMarked
package dev.keelson.system.processes;

import org.jspecify.annotations.NullMarked;
