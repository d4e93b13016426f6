/**
 * gRPC on the client port: the messages, deadlines and answers of calls on an HTTP/2 connection.
 */
@NullMarked
package dev.keelson.server.api.grpc;

import org.jspecify.annotations.NullMarked;
