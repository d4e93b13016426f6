/** Reserves loopback ports, including while no process listens on them. */
@NullMarked
package dev.keelson.machine.net;

import org.jspecify.annotations.NullMarked;
