/** {@code keelson undo}: returns keys of a running cluster to an earlier state. */
@NullMarked
package dev.keelson.cli.undo;

import org.jspecify.annotations.NullMarked;
