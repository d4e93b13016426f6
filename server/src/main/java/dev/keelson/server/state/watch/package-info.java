/**
 * Watches: delivers events to clients from applied changes or from history. The hub is confined to
 * one thread and never blocks. A separate thread reads history.
 */
@NullMarked
package dev.keelson.server.state.watch;

import org.jspecify.annotations.NullMarked;
