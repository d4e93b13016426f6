/** Keeps the log readable while clients or peers misbehave. */
@NullMarked
package dev.keelson.server.support.log;

import org.jspecify.annotations.NullMarked;
