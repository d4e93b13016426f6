/** Checks that keep members from starting a new cluster while the data of an earlier one exists. */
@NullMarked
package dev.keelson.server.bootstrap;

import org.jspecify.annotations.NullMarked;
