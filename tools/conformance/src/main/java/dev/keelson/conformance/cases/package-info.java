/** The cases, one method each, grouped by subject. */
@NullMarked
package dev.keelson.conformance.cases;

import org.jspecify.annotations.NullMarked;
