/** Members that rejoin after losing their data, and data that can no longer take part. */
@NullMarked
package dev.keelson.server.bootstrap.rejoin;

import org.jspecify.annotations.NullMarked;
