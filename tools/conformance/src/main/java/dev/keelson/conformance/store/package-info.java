/** Tools for cases: a store behind an endpoint, keys of their own, and expectations. */
@NullMarked
package dev.keelson.conformance.store;

import org.jspecify.annotations.NullMarked;
