/** The peer transport on Netty: framing, handshake, reconnection and snapshot transfer. */
@NullMarked
package dev.keelson.server.replication.transport;

import org.jspecify.annotations.NullMarked;
