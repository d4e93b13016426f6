/**
 * {@code keelson undo}, which returns keys of a running cluster to an earlier state, and the plans
 * and guarded writes that {@code import} shares with it.
 */
@NullMarked
package dev.keelson.cli.undo;

import org.jspecify.annotations.NullMarked;
