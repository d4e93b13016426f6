/**
 * Behaviour shared by all RPCs: admission control, caller identity and permissions, threading,
 * responses and measurements.
 */
@NullMarked
package dev.keelson.server.api.call;

import org.jspecify.annotations.NullMarked;
