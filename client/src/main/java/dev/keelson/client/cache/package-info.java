/**
 * A local copy of a key range that is kept up to date, with indexes and listeners. This package
 * uses only the client's public API.
 */
@NullMarked
package dev.keelson.client.cache;

import org.jspecify.annotations.NullMarked;
