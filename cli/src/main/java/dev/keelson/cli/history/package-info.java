/** Commands that browse keys and their history, and the times that they accept and print. */
@NullMarked
package dev.keelson.cli.history;

import org.jspecify.annotations.NullMarked;
