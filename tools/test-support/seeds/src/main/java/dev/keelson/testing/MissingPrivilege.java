package dev.keelson.testing;

import org.opentest4j.TestAbortedException;

/** Skips a test that needs a privilege which the machine does not grant, such as mounting. */
public final class MissingPrivilege extends TestAbortedException {
  private static final long serialVersionUID = 1;

  private MissingPrivilege(String reason) {
    super(reason);
  }

  public static void skipUnless(boolean granted, String reason) {
    if (!granted) {
      throw new MissingPrivilege(reason);
    }
  }
}
