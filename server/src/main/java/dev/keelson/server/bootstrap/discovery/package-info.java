/**
 * Finds the initial members when the flags do not list them, from DNS SRV records or from a running
 * discovery cluster.
 */
@NullMarked
package dev.keelson.server.bootstrap.discovery;

import org.jspecify.annotations.NullMarked;
