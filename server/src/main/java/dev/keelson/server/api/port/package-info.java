/**
 * Where clients connect: the sockets, what a connection speaks, and the limits that hold before
 * there is a call. Leads to {@code gateway} and to the services.
 */
@NullMarked
package dev.keelson.server.api.port;

import org.jspecify.annotations.NullMarked;
