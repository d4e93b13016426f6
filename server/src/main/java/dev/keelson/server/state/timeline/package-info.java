/** The identity of a store's history, by which backups and peers recognize a fork. */
@NullMarked
package dev.keelson.server.state.timeline;

import org.jspecify.annotations.NullMarked;
