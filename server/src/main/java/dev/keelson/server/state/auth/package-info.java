/**
 * Authentication and authorization: users and roles as one immutable value that Raft entries
 * update, and client tokens. Independent of gRPC. Checks are pure functions, and the clock and
 * random source are injected.
 */
@NullMarked
package dev.keelson.server.state.auth;

import org.jspecify.annotations.NullMarked;
