/** Workers that run a task in rounds, each on its own thread or under a simulated scheduler. */
@NullMarked
package dev.keelson.machine.work;

import org.jspecify.annotations.NullMarked;
