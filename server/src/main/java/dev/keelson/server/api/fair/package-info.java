/** Shares a member between clients and key prefixes: fair queues and rate limits. */
@NullMarked
package dev.keelson.server.api.fair;

import org.jspecify.annotations.NullMarked;
