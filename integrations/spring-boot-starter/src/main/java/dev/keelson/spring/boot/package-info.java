/**
 * Spring Boot auto-configuration for the Keelson client. The same classes run on Boot 3.5 and Boot
 * 4, so they avoid the types that Boot 4 has moved, except for the two health indicators.
 */
@NullMarked
package dev.keelson.spring.boot;

import org.jspecify.annotations.NullMarked;
