/** The only place that asks the machine what time it is. */
@NullMarked
package dev.keelson.machine.time;

import org.jspecify.annotations.NullMarked;
