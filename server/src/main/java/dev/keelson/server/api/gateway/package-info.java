/**
 * The JSON gateway over HTTP and WebSockets. It parses and prints messages as etcd's gateway does
 * (GW2 to GW6), and calls the same services as gRPC.
 */
@NullMarked
package dev.keelson.server.api.gateway;

import org.jspecify.annotations.NullMarked;
