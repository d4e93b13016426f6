/** Leader election among workers, of which one is active at a time. */
@NullMarked
package dev.keelson.examples.worker;

import org.jspecify.annotations.NullMarked;
