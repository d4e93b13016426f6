/**
 * The state machine: one writer applies committed commands to the store and returns their results.
 * Uses no clock.
 */
@NullMarked
package dev.keelson.server.state.apply;

import org.jspecify.annotations.NullMarked;
