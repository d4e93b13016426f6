package dev.keelson.server.api.call;

/**
 * A transport's side of a call. The transport charges its memory only while the stream is open, but
 * a canceled call keeps that memory reachable until it has left all queues.
 */
public interface TransportMemory {
  /** The size of the stream's objects and of its request headers. */
  long retainedBytes();

  /** The same for any call; 0 if it does not report a size. */
  static long of(Object call) {
    return call instanceof TransportMemory known ? known.retainedBytes() : 0;
  }
}
