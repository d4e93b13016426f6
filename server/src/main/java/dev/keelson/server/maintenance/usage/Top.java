package dev.keelson.server.maintenance.usage;

import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/** Keeps the first items in an order, out of any number of items. Not thread-safe. */
final class Top<T> {
  private final int limit;
  private final Comparator<T> order;
  private final PriorityQueue<T> lastFirst;

  Top(int limit, Comparator<T> order) {
    this.limit = limit;
    this.order = order;
    this.lastFirst = new PriorityQueue<>(order.reversed());
  }

  /** Returns the item that no longer fits, which may be the given one. */
  @Nullable T offer(T item) {
    var last = threshold();
    if (last != null && order.compare(item, last) >= 0) {
      return item;
    }
    lastFirst.add(item);
    return last == null ? null : lastFirst.remove();
  }

  /** The item that a new one must precede; null until the limit is reached. */
  @Nullable T threshold() {
    return lastFirst.size() < limit ? null : lastFirst.peek();
  }

  List<T> sorted() {
    return lastFirst.stream().sorted(order).toList();
  }
}
