package dev.keelson.client;

/**
 * The user name and password of a client. The client exchanges them for a token, and requests a new
 * token when the server rejects the current one.
 *
 * @param user the user name
 * @param password the password, which is never logged or included in {@link #toString}
 */
public record Credentials(String user, String password) {
  @Override
  public String toString() {
    return "Credentials[user=" + user + "]";
  }
}
