/** Runs a Keelson cluster for Spring Boot tests. Requires {@code keelson-testkit}. */
@NullMarked
package dev.keelson.spring.boot.test;

import org.jspecify.annotations.NullMarked;
