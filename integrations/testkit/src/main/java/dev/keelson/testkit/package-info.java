/**
 * A JUnit extension that provides a Keelson cluster, with fault injection, to each test class or
 * test method.
 */
@NullMarked
package dev.keelson.testkit;

import org.jspecify.annotations.NullMarked;
