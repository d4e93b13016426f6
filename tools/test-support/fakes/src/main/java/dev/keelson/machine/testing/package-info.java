/** Doubles of the machine: a disk with faults, time and threads by hand, chance from a seed. */
@NullMarked
package dev.keelson.machine.testing;

import org.jspecify.annotations.NullMarked;
