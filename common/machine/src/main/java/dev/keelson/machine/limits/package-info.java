/** What the machine, or a container on it, lets a process use. */
@NullMarked
package dev.keelson.machine.limits;

import org.jspecify.annotations.NullMarked;
