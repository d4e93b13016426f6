/**
 * Checkpoints of the store, which are listed in a manifest, transferred file by file and installed
 * atomically.
 */
@NullMarked
package dev.keelson.storage.snapshot;

import org.jspecify.annotations.NullMarked;
