/** {@code ./dev results}: measures Keelson and etcd, and writes the results page of the manual. */
@NullMarked
package dev.keelson.benchextra.results;

import org.jspecify.annotations.NullMarked;
