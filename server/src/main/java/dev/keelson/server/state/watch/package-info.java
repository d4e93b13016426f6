/**
 * Watchers: events for clients, from changes as they are applied or from history. The hub is
 * confined to one thread and never blocks; another thread reads history.
 */
@NullMarked
package dev.keelson.server.state.watch;

import org.jspecify.annotations.NullMarked;
