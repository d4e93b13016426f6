/** Key patterns, which the server and the commands interpret in the same way. */
@NullMarked
package dev.keelson.api.keys;

import org.jspecify.annotations.NullMarked;
