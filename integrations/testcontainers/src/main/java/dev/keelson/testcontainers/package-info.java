/** Members in containers, for tests. Needs Docker and the image; runs on Java 17 or later. */
@NullMarked
package dev.keelson.testcontainers;

import org.jspecify.annotations.NullMarked;
