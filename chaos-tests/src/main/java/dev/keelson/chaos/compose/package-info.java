/**
 * {@code deploy/compose-chaos}: faults in a Compose project that is already running, including the
 * user's own containers. {@code deploy/chaos/Dockerfile} compiles this package against the
 * libraries of the member image, so it cannot use any other.
 */
@NullMarked
package dev.keelson.chaos.compose;

import org.jspecify.annotations.NullMarked;
