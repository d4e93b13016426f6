/** Decodes stored values for people, and masks Kubernetes Secrets. */
@NullMarked
package dev.keelson.server.support.values;

import org.jspecify.annotations.NullMarked;
