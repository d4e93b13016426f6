/** All status codes and exact error texts of the protocol. */
@NullMarked
package dev.keelson.api.status;

import org.jspecify.annotations.NullMarked;
