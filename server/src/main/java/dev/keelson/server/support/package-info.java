/** Small helpers for logging and measuring that any package may use. */
@NullMarked
package dev.keelson.server.support;

import org.jspecify.annotations.NullMarked;
