/**
 * The client port: listeners, TLS, protocol detection and connection limits. It routes requests to
 * gRPC, the JSON gateway and the HTTP endpoints.
 */
@NullMarked
package dev.keelson.server.api.port;

import org.jspecify.annotations.NullMarked;
