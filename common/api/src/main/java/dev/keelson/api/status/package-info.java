/** The gRPC status codes and exact error messages of the API. */
@NullMarked
package dev.keelson.api.status;

import org.jspecify.annotations.NullMarked;
