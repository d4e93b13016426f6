package dev.keelson.server.replication.exhaustive;

import dev.keelson.raft.Message;
import java.util.Optional;

/** A message on a link, with the sender's store if the message announces a snapshot. */
record Packet(Message message, Optional<StoreContent> snapshot) {}
