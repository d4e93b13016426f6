/**
 * Runs Keelson members in containers with Testcontainers. Requires Java 17 or later, Docker and the
 * Keelson image.
 */
@NullMarked
package dev.keelson.testcontainers;

import org.jspecify.annotations.NullMarked;
