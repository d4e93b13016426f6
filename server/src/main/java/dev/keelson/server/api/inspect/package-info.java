/** The Inspect service: limited, resumable reads of keys and their history for operators. */
@NullMarked
package dev.keelson.server.api.inspect;

import org.jspecify.annotations.NullMarked;
