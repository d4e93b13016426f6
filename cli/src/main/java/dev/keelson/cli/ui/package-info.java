/** {@code keelson ui}: serves the console on loopback, and forwards its calls to a cluster. */
@NullMarked
package dev.keelson.cli.ui;

import org.jspecify.annotations.NullMarked;
