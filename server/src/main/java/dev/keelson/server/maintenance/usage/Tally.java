package dev.keelson.server.maintenance.usage;

import dev.keelson.api.usage.Space;
import dev.keelson.raft.Bytes;
import java.util.Comparator;

/** The running sums of a prefix. Not thread-safe. */
final class Tally {
  static final Comparator<Tally> LARGEST_FIRST =
      (one, other) ->
          one.bytes() != other.bytes()
              ? Long.compare(other.bytes(), one.bytes())
              : one.prefix.compareTo(other.prefix);

  final Bytes prefix;
  long keys;
  long liveBytes;
  long historyBytes;

  /** Of the versions after a revision that the owner chooses. */
  long writtenBytes;

  Tally(Bytes prefix) {
    this.prefix = prefix;
  }

  /** Reads the result of {@link #saved}. */
  static Tally restored(Space saved) {
    var tally = new Tally(Prefixes.bytes(saved.getPrefix()));
    tally.keys = saved.getKeys();
    tally.liveBytes = saved.getLiveBytes();
    tally.historyBytes = saved.getHistoryBytes();
    tally.writtenBytes = saved.getGrowthBytes();
    return tally;
  }

  long bytes() {
    return liveBytes + historyBytes;
  }

  void count(long bytes, boolean live, boolean recent) {
    if (live) {
      keys++;
      liveBytes += bytes;
    } else {
      historyBytes += bytes;
    }
    if (recent) {
      writtenBytes += bytes;
    }
  }

  Tally add(Tally other) {
    return add(other, 1);
  }

  private Tally add(Tally other, int sign) {
    keys += sign * other.keys;
    liveBytes += sign * other.liveBytes;
    historyBytes += sign * other.historyBytes;
    writtenBytes += sign * other.writtenBytes;
    return this;
  }

  Tally subtract(Tally other) {
    return add(other, -1);
  }

  Tally copy() {
    return new Tally(prefix).add(this);
  }

  Space.Builder space() {
    return Space.newBuilder()
        .setPrefix(Prefixes.wire(prefix))
        .setKeys(keys)
        .setLiveBytes(liveBytes)
        .setHistoryBytes(historyBytes);
  }

  /** All sums, for a cursor. */
  Space saved() {
    return space().setGrowthBytes(writtenBytes).build();
  }
}
