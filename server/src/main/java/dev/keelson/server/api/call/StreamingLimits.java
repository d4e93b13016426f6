package dev.keelson.server.api.call;

/**
 * Limits of responses that are streamed from the store (MEM-stream).
 *
 * @param thresholdBytes a transaction or a list of lease keys that needs more memory is streamed
 *     instead of being assembled
 * @param partBytes the memory for the part of a response that is read at once
 * @param maxBytes the largest response; gRPC cannot carry more than 2 GiB in one message
 * @param checkMillis between two checks whether a response may keep its view of the store
 */
public record StreamingLimits(long thresholdBytes, int partBytes, int maxBytes, long checkMillis) {
  public static final StreamingLimits DEFAULT =
      new StreamingLimits(8 << 20, 256 << 10, Integer.MAX_VALUE, 1_000);
}
