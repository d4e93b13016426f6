/** Lock registries for Spring Integration. Requires {@code spring-integration-core}. */
@NullMarked
package dev.keelson.spring.integration;

import org.jspecify.annotations.NullMarked;
