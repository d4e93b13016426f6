/**
 * The gRPC transport of the client port: messages, deadlines and responses on HTTP/2 connections.
 */
@NullMarked
package dev.keelson.server.api.grpc;

import org.jspecify.annotations.NullMarked;
