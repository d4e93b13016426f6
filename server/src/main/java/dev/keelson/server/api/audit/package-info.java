/** The audit log: one JSON line for each write, login, failure and administrative call. */
@NullMarked
package dev.keelson.server.api.audit;

import org.jspecify.annotations.NullMarked;
