/** Quotas by key prefix: the replicated rules, their usage counters and the check of each write. */
@NullMarked
package dev.keelson.server.state.quota;

import org.jspecify.annotations.NullMarked;
