/** Service discovery for Spring Cloud. */
@NullMarked
package dev.keelson.spring.cloud;

import org.jspecify.annotations.NullMarked;
