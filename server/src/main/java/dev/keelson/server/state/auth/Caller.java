package dev.keelson.server.state.auth;

/** The identity that a call or command is checked for. */
public sealed interface Caller {
  /** A caller without credentials. */
  record Anonymous() implements Caller {}

  /**
   * A user.
   *
   * @param revision of the users and roles under which the caller was authenticated (AU31, AU38)
   */
  record User(String name, long revision) implements Caller {}

  /** A member acting for itself, which needs no permission (AU39). */
  record Member() implements Caller {}
}
