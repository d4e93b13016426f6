/**
 * Lets a member rejoin after it loses its data, and records why the cluster excluded a data
 * directory.
 */
@NullMarked
package dev.keelson.server.bootstrap.rejoin;

import org.jspecify.annotations.NullMarked;
