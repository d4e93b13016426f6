/** The version of this build, and the cluster version. */
@NullMarked
package dev.keelson.server.cluster.version;

import org.jspecify.annotations.NullMarked;
