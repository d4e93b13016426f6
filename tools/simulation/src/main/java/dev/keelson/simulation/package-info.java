/**
 * Simulates whole clusters in one thread on virtual time, with faults of network, disks, clocks and
 * processes.
 */
@NullMarked
package dev.keelson.simulation;

import org.jspecify.annotations.NullMarked;
