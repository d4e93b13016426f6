/** Wires the layers into a running member, and closes them in reverse order. */
@NullMarked
package dev.keelson.server;

import org.jspecify.annotations.NullMarked;
