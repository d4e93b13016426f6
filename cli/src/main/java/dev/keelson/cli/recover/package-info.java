/** {@code keelson recover}: rebuilds a cluster from one member after permanent quorum loss. */
@NullMarked
package dev.keelson.cli.recover;

import org.jspecify.annotations.NullMarked;
