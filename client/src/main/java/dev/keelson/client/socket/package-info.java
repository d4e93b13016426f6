/**
 * gRPC over blocking sockets (RFC 9113), for short-lived programs. This transport starts in a few
 * milliseconds, whereas Netty takes about half a second. All state is confined to the event loop.
 * Each connection has one reader thread and one writer thread.
 */
@NullMarked
package dev.keelson.client.socket;

import org.jspecify.annotations.NullMarked;
