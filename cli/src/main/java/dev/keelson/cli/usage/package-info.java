/** The commands {@code du} and {@code top}: what fills the store, and who loads it. */
@NullMarked
package dev.keelson.cli.usage;

import org.jspecify.annotations.NullMarked;
