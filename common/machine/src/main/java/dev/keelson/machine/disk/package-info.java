/**
 * The file system interface. A simulated disk implements it to inject lost, torn, corrupt and
 * failed writes.
 */
@NullMarked
package dev.keelson.machine.disk;

import org.jspecify.annotations.NullMarked;
