/** The resource limits that the host or container sets for the process. */
@NullMarked
package dev.keelson.machine.limits;

import org.jspecify.annotations.NullMarked;
