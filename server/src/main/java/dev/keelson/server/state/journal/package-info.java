/**
 * The journal: the time and the writer of each revision. It is stored with the keys, but is not
 * hashed and outlives compaction (ADR 20).
 */
@NullMarked
package dev.keelson.server.state.journal;

import org.jspecify.annotations.NullMarked;
