/** Owns a member's data directory: all file names, the marker files, and reading it unchanged. */
@NullMarked
package dev.keelson.server.datadir;

import org.jspecify.annotations.NullMarked;
