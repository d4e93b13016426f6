/**
 * Finds out what is wrong with a cluster from what its members report, for doctor and the console.
 */
@NullMarked
package dev.keelson.server.maintenance.diagnosis;

import org.jspecify.annotations.NullMarked;
