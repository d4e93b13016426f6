/** The faults that a test can inject into an embedded cluster or a cluster of containers. */
@NullMarked
package dev.keelson.faults;

import org.jspecify.annotations.NullMarked;
