package dev.keelson.server.maintenance.usage;

import com.google.protobuf.ByteString;
import dev.keelson.api.usage.KeySize;
import dev.keelson.api.usage.UsageResponse;
import dev.keelson.raft.Bytes;
import java.util.Comparator;
import java.util.function.ToLongFunction;

/** The largest and the most rewritten live keys. Not thread-safe. */
final class TopKeys {
  static final int LISTED = 20;
  private static final int MAX_KEY_BYTES = 1_024;

  private final Top<KeySize> largest;
  private final Top<KeySize> rewritten;

  TopKeys(int limit) {
    largest = new Top<>(limit, highestFirst(KeySize::getLiveBytes));
    rewritten = new Top<>(limit, highestFirst(KeySize::getVersion));
  }

  private static Comparator<KeySize> highestFirst(ToLongFunction<KeySize> figure) {
    return Comparator.comparingLong(figure)
        .reversed()
        .thenComparing(KeySize::getKey, ByteString.unsignedLexicographicalComparator());
  }

  /** Keys must come in order, so that the first of equal ones is kept. */
  void offer(Bytes key, long bytes, long version) {
    var smallest = largest.threshold();
    if (smallest == null || bytes > smallest.getLiveBytes()) {
      largest.offer(describe(key, bytes, version));
    }
    var rarest = rewritten.threshold();
    if (version > (rarest == null ? 1 : rarest.getVersion())) {
      rewritten.offer(describe(key, bytes, version));
    }
  }

  private static KeySize describe(Bytes key, long bytes, long version) {
    return KeySize.newBuilder()
        .setKey(Prefixes.wire(key.slice(0, Math.min(key.length(), MAX_KEY_BYTES))))
        .setTruncated(key.length() > MAX_KEY_BYTES)
        .setLiveBytes(bytes)
        .setVersion(version)
        .build();
  }

  /** Adds the listed keys that have the prefix. */
  void restore(UsageResponse lists, ByteString prefix) {
    lists.getLargestKeysList().stream()
        .filter(one -> one.getKey().startsWith(prefix))
        .forEach(largest::offer);
    lists.getMostRewrittenKeysList().stream()
        .filter(one -> one.getKey().startsWith(prefix))
        .forEach(rewritten::offer);
  }

  UsageResponse.Builder addTo(UsageResponse.Builder response) {
    return response.addAllLargestKeys(largest.sorted()).addAllMostRewrittenKeys(rewritten.sorted());
  }
}
