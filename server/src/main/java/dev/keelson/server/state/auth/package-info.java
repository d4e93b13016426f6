/**
 * Authentication and permissions: users and roles as one immutable value that the log changes, and
 * the tokens of clients. Nothing here depends on gRPC. Checks are pure; clock and random numbers
 * are handed in.
 */
@NullMarked
package dev.keelson.server.state.auth;

import org.jspecify.annotations.NullMarked;
