package dev.keelson.server.replication.transport;

/** Why a connection ended, as it is logged. */
record DisconnectReason(Cause cause, String detail) {

  /** The kinds of end. */
  enum Cause {
    /** The other side closed it. */
    CLOSED_BY_PEER("closed-by-peer"),
    /** The network or the machine failed it. */
    IO_ERROR("io-error"),
    /** The host name of the peer does not resolve. */
    UNRESOLVED("unresolved"),
    /** The peer's machine is there, and no process listens at its address. */
    NOBODY_LISTENS("nobody-listens"),
    /** What arrived is not our protocol. */
    BAD_FRAME("bad-frame"),
    /** One side does not trust the other's certificate, or there is no TLS. */
    NOT_SECURED("not-secured"),
    /** Nothing was received for too long. */
    SILENT("silent"),
    /** The other side does not want us. */
    REFUSED("refused"),
    /** We do not want the other side. */
    STRANGER("stranger"),
    /** The same member has opened a newer one. */
    SUPERSEDED("superseded"),
    /** The member has left the cluster, or has another address now. */
    MEMBER_CHANGED("member-changed"),
    /** We stop. */
    SHUT_DOWN("shut-down"),
    /** We are broken. */
    OUR_FAULT("our-fault");

    private final String text;

    Cause(String text) {
      this.text = text;
    }

    @Override
    public String toString() {
      return text;
    }
  }
}
