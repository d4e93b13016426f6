/** Two workers that elect a leader, and a ledger that a fencing token protects from the old one. */
@NullMarked
package dev.keelson.examples.fencing;

import org.jspecify.annotations.NullMarked;
