package dev.keelson.client.recipe;

import dev.keelson.client.Bytes;
import dev.keelson.client.Get;
import dev.keelson.client.KeyPermission;
import dev.keelson.client.KeyRange;
import dev.keelson.client.KeyValue;
import dev.keelson.client.Kv;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;

/**
 * The last part of an element's key: {@code ~}, then these three numbers in hexadecimal. It has the
 * length of the random UUID that 0.2.0 writes, so a key can be renamed under a full quota.
 *
 * @param position the order of the elements, which an undo or an import does not change
 * @param deliveries those before the key was created; each later one raises the key's version
 * @param tag makes the key unique; for a reserved element, it identifies the lease
 */
record ElementId(long position, int deliveries, long tag) {
  /** Sorts after the UUIDs. */
  static final String MARK = "~";

  private static final int MAX_DELIVERIES = 0xfff;
  private static final Pattern FORMAT =
      Pattern.compile(MARK + "([0-7][0-9a-f]{15})([0-9a-f]{3})([0-9a-f]{16})");

  /** The position of a key in another format is its revision of creation. */
  static ElementId of(Bytes prefix, KeyValue stored) {
    var parts = FORMAT.matcher(stored.key().from(prefix.size()).utf8());
    int rewrites = (int) Math.min(stored.version() - 1, Integer.MAX_VALUE / 2);
    return parts.matches()
        ? new ElementId(
            Long.parseLong(parts.group(1), 16),
            Integer.parseInt(parts.group(2), 16) + rewrites,
            Long.parseUnsignedLong(parts.group(3), 16))
        : new ElementId(stored.createRevision(), rewrites, 0);
  }

  /** Returns a key for a new element, which is random if the producer may not read the queue. */
  static Bytes nextKey(Kv kv, Bytes prefix, KeyPermission reading) {
    return nextKey(kv, prefix, reading, new AtomicLong());
  }

  /** The key also sorts after the {@code last} position, whose element may not be stored yet. */
  static Bytes nextKey(Kv kv, Bytes prefix, KeyPermission reading, AtomicLong last) {
    UUID random = UUID.randomUUID();
    return reading.ifGranted(
        () -> {
          long next = nextPosition(kv, prefix);
          long position = last.updateAndGet(previous -> Math.max(previous + 1, next));
          return new ElementId(position, 0, random.getLeastSignificantBits()).under(prefix);
        },
        () -> prefix.plus(random.toString()));
  }

  /** Sorts after all elements that were added before this call. */
  private static long nextPosition(Kv kv, Bytes prefix) {
    long position = kv.run(Get.key(prefix).countOnly()).revision() + 1;
    // Elements that were imported from another cluster can be ahead of the revision.
    var later =
        KeyRange.between(new ElementId(position, 0, 0).under(prefix), prefix.plus(MARK + "8"));
    Get last = Get.range(later).keysOnly().descendingBy(Get.Order.KEY).limit(1);
    return kv.run(last).first().map(found -> of(prefix, found).position + 1).orElse(position);
  }

  ElementId withTag(long other) {
    return new ElementId(position, deliveries, other);
  }

  ElementId withDeliveries(int count) {
    return new ElementId(position, count, tag);
  }

  Bytes under(Bytes prefix) {
    return prefix.plus(
        MARK + "%016x%03x%016x".formatted(position, Math.min(deliveries, MAX_DELIVERIES), tag));
  }
}
