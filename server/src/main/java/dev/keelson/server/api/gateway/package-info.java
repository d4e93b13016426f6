/**
 * The API as JSON over HTTP/1.1 and WebSockets: reads and prints messages in the conventions of
 * etcd's gateway (GW2 to GW6), and makes the same calls as gRPC does.
 */
@NullMarked
package dev.keelson.server.api.gateway;

import org.jspecify.annotations.NullMarked;
