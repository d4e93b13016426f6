/** Rate limiting for log lines that clients or peers can trigger. */
@NullMarked
package dev.keelson.server.support.log;

import org.jspecify.annotations.NullMarked;
