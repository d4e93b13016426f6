/** Peers over Netty: frames, handshake, reconnect, and the shipping of snapshots. */
@NullMarked
package dev.keelson.server.replication.transport;

import org.jspecify.annotations.NullMarked;
