/** Sends the same commands to two servers, and compares the answers. */
@NullMarked
package dev.keelson.conformance.differential;

import org.jspecify.annotations.NullMarked;
