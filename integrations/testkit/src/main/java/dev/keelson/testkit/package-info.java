/**
 * JUnit support for tests of services that use the store: a cluster for each class or test, and
 * faults for it.
 */
@NullMarked
package dev.keelson.testkit;

import org.jspecify.annotations.NullMarked;
