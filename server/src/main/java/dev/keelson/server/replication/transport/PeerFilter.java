package dev.keelson.server.replication.transport;

/**
 * Sits between a member and its transport, and may drop messages. Cuts members in one JVM off from
 * each other.
 */
public interface PeerFilter {
  /** Lets everything pass. */
  PeerFilter OPEN =
      new PeerFilter() {
        @Override
        public MemberTransport outgoing(long self, MemberTransport transport) {
          return transport;
        }

        @Override
        public PeerListener incoming(long self, PeerListener listener) {
          return listener;
        }
      };

  /** The transport as the member is to see it. */
  MemberTransport outgoing(long self, MemberTransport transport);

  /** The member as its transport is to see it. */
  PeerListener incoming(long self, PeerListener listener);
}
