/** Measures which prefixes fill the store, and which clients and keys load it. */
@NullMarked
package dev.keelson.server.maintenance.usage;

import org.jspecify.annotations.NullMarked;
