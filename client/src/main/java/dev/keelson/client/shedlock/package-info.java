/** A lock provider for ShedLock. Requires {@code net.javacrumbs.shedlock:shedlock-core}. */
@NullMarked
package dev.keelson.client.shedlock;

import org.jspecify.annotations.NullMarked;
