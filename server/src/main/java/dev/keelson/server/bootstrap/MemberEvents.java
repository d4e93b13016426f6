package dev.keelson.server.bootstrap;

import dev.keelson.server.MemberStop;
import dev.keelson.server.replication.replica.MemberFailure;

/** Events that stop a member. Called on any of its threads; must not block. */
public interface MemberEvents extends MemberFailure {
  /** For code that only plans a start, and so runs no member that could stop. */
  MemberEvents NONE =
      new MemberEvents() {
        @Override
        public void memberFailed(String worker, Throwable cause) {}

        @Override
        public void memberRemoved() {}

        @Override
        public void memberExpelled(MemberStop how) {}
      };

  /** This member has applied its own removal. It keeps responding for a moment. */
  void memberRemoved();

  /** The other members reject this member. */
  void memberExpelled(MemberStop how);
}
