package dev.keelson.server.api.call;

/** What a method asks of its caller while authentication is on, and where that is checked. */
public enum Right {
  /** Nothing: any client may call. */
  NONE,
  /** A user, any of them; before the handler sees the request. */
  USER,
  /** The role root; before the handler sees the request. */
  ADMIN,
  /** Permission to read or write keys; by the handler, which knows them. */
  KEYS,
  /** Whatever the command takes; where it is applied. */
  COMMAND,
  /** To see the user or role that is asked for; by the handler. */
  ACCOUNT,
  /** Those of the calls that it is made of. */
  PARTS
}
