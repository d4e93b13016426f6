/**
 * Runs a Keelson cluster inside an application, for tests, demonstrations or the application's own
 * state.
 */
@NullMarked
package dev.keelson.embedded;

import org.jspecify.annotations.NullMarked;
