/** The client-facing API: the client port, gRPC and HTTP, and the services behind them. */
@NullMarked
package dev.keelson.server.api;

import org.jspecify.annotations.NullMarked;
