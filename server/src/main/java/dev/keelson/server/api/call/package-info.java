/**
 * What every call has, whatever its method: admission, its caller and the caller's rights, the
 * thread that it goes on on, its answer and its measures.
 */
@NullMarked
package dev.keelson.server.api.call;

import org.jspecify.annotations.NullMarked;
