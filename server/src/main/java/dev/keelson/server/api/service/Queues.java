package dev.keelson.server.api.service;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.ResponseHeader;
import dev.keelson.server.api.call.Answer;
import dev.keelson.server.api.call.CallContext;
import dev.keelson.server.api.call.LinearizableReads;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * The queues in which the calls of the Lock and Election services wait.
 *
 * @param jitter gives calls different backoffs, without random numbers that a simulation would have
 *     to control
 */
record Queues(
    KvService kv,
    SessionLeases sessions,
    KeyWatch watch,
    LinearizableReads reads,
    ResponseHeaders headers,
    AtomicInteger jitter) {

  /**
   * A call that wants to be the first in a queue.
   *
   * @param lease as the client has sent it
   * @param value empty to keep the value of an existing key
   * @param keyLost the error if the key is deleted while the call waits
   */
  record Request(ByteString name, long lease, Optional<ByteString> value, String keyLost) {}

  /**
   * The key is the first in its queue.
   *
   * @param joined the header of the transaction that created or found the key
   * @param granted the header of a revision in which the key was the first
   */
  record Grant(
      ByteString key,
      long createRevision,
      long lease,
      ResponseHeader joined,
      ResponseHeader granted) {}

  /** Waits until the caller's key is the first, or fails the call. */
  void join(Request request, CallContext call, Answer<?> answer, Consumer<Grant> granted) {
    sessions.with(
        request.lease(),
        call,
        answer,
        lease -> new QueueWaiter(this, request, lease, call, answer, granted).join());
  }
}
