package dev.keelson.server.replication.replica;

import dev.keelson.server.health.StorageError;

/**
 * Told once when a thread of this member cannot go on. The member must stop: a thread never dies
 * alone (OV-oom).
 */
@FunctionalInterface
public interface MemberFailure {
  /** Stands for the thread if a client's call has read a bad file. */
  String CALL = "call";

  void memberFailed(String thread, Throwable cause);

  /** Reports a failure on the current thread, which has served a client's call. */
  default void callFailed(Throwable cause) {
    memberFailed(
        StorageError.of(cause).isBadFile() ? CALL : Thread.currentThread().getName(), cause);
  }
}
