/**
 * Tracks leases and their expiry times. Uses no threads, and takes the current time as an argument.
 */
@NullMarked
package dev.keelson.lease;

import org.jspecify.annotations.NullMarked;
