/** The clock interface, and the only code that reads the system time. */
@NullMarked
package dev.keelson.machine.time;

import org.jspecify.annotations.NullMarked;
