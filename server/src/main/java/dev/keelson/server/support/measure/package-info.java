/** Low-overhead histograms that any thread can read. */
@NullMarked
package dev.keelson.server.support.measure;

import org.jspecify.annotations.NullMarked;
