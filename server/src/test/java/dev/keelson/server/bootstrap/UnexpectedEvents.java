package dev.keelson.server.bootstrap;

import dev.keelson.server.MemberStop;

/** For startup code that must not stop the member. */
final class UnexpectedEvents implements MemberEvents {
  @Override
  public void memberFailed(String worker, Throwable cause) {
    throw new AssertionError(worker, cause);
  }

  @Override
  public void memberRemoved() {
    throw new AssertionError("removed");
  }

  @Override
  public void memberExpelled(MemberStop how) {
    throw new AssertionError(how);
  }
}
