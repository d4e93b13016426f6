package dev.keelson.server.api.fair;

import static java.util.Objects.requireNonNull;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Hierarchical start-time fair queueing (ADR 17). At each level of the flows' paths, the branch
 * that has been charged least is served next. Items of one flow keep their order. A branch exists
 * only while it has items that wait or run, so memory does not depend on how many flows there have
 * been. Not thread-safe.
 */
public final class FairQueue<T> {
  /** A node with its collections, its key and its entries in the parent. */
  private static final int NODE_BYTES = 512;

  private final Node<T> root = new Node<>(null, "");
  private long sequence;
  private long createdNodes;

  /** An item, from {@link #add} or {@link #start} until {@link #finish}. */
  public static final class Ticket<T> {
    private final T item;
    private final Node<T> leaf;
    private final long cost;

    private Ticket(T item, Node<T> leaf, long cost) {
      this.item = item;
      this.leaf = leaf;
      this.cost = cost;
    }

    public T item() {
      return item;
    }
  }

  private static final class Node<T> implements Comparable<Node<T>> {
    final @Nullable Node<T> parent;
    final Object key;
    final Map<Object, Node<T>> children = HashMap.newHashMap(1);

    /** The children that have waiting items, in the order of service. */
    final TreeSet<Node<T>> ready = new TreeSet<>();

    final ArrayDeque<Ticket<T>> items = new ArrayDeque<>(1);

    /** The tag that a child gets when it becomes ready. */
    long virtualTime;

    /** The cost that was charged, on the parent's virtual time. */
    long tag;

    long sequence;
    int waiting;

    /** The cost of the items below this node that wait or run. */
    long load;

    Node(@Nullable Node<T> parent, Object key) {
      this.parent = parent;
      this.key = key;
    }

    @Override
    public int compareTo(Node<T> other) {
      return tag != other.tag
          ? Long.signum(tag - other.tag)
          : Long.compare(sequence, other.sequence);
    }
  }

  /** The number of waiting items. */
  public int size() {
    return root.waiting;
  }

  /**
   * Queues an item.
   *
   * @param cost positive; charged when the item is served
   * @return the memory of the branches that were created for it, in bytes
   */
  public long add(Flow flow, T item, long cost) {
    long before = createdNodes;
    var ticket = enter(flow, item, cost);
    ticket.leaf.items.add(ticket);
    root.waiting++;
    for (var node = ticket.leaf; node.parent != null; node = node.parent) {
      if (node.waiting++ == 0) {
        var parent = node.parent;
        if (!parent.ready.isEmpty()) { // a newcomer waits for one round at most
          parent.virtualTime = Math.min(parent.virtualTime, parent.ready.last().tag);
        }
        node.tag = Math.max(node.tag, parent.virtualTime);
        node.sequence = sequence++;
        parent.ready.add(node);
      }
    }
    return (createdNodes - before) * NODE_BYTES;
  }

  /** Serves an item immediately, ahead of those that wait. */
  public Ticket<T> start(Flow flow, T item, long cost) {
    var ticket = enter(flow, item, cost);
    charge(ticket.leaf, cost);
    return ticket;
  }

  private Ticket<T> enter(Flow flow, T item, long cost) {
    var node = root;
    for (var key : flow.path()) {
      var child = node.children.get(key);
      if (child == null) {
        child = new Node<>(node, key);
        child.tag = node.ready.isEmpty() ? node.virtualTime : earliest(node);
        node.children.put(key, child);
        createdNodes++;
      }
      child.load += cost;
      node = child;
    }
    return new Ticket<>(item, node, cost);
  }

  private static long earliest(Node<?> parent) {
    return Math.min(parent.virtualTime, parent.ready.last().tag);
  }

  /** Serves the next item. The queue must not be empty. */
  public Ticket<T> next() {
    var node = root;
    node.waiting--;
    while (node.items.isEmpty()) {
      var child = node.ready.first();
      node.virtualTime = Math.max(node.virtualTime, child.tag);
      if (--child.waiting == 0) {
        node.ready.remove(child);
      }
      node = child;
    }
    var ticket = requireNonNull(node.items.poll());
    charge(node, ticket.cost);
    return ticket;
  }

  /**
   * Ends an item that was served.
   *
   * @param furtherCost that was not known in advance
   */
  public void finish(Ticket<T> ticket, long furtherCost) {
    if (furtherCost > 0) {
      charge(ticket.leaf, furtherCost);
    }
    for (var node = ticket.leaf; node.parent != null; node = node.parent) {
      node.load -= ticket.cost;
      if (node.load == 0) {
        node.parent.children.remove(node.key);
      }
    }
  }

  private void charge(Node<T> leaf, long cost) {
    for (var node = leaf; node.parent != null; node = node.parent) {
      var parent = node.parent;
      boolean isReady = node.waiting > 0 && parent.ready.remove(node);
      node.tag += cost;
      node.sequence = sequence++;
      // Without this, an endless series of new flows would starve an old one.
      parent.virtualTime += Math.ceilDiv(cost, parent.children.size() + 1);
      if (isReady) {
        parent.ready.add(node);
      }
    }
  }

  /** Whether the flow, with one more item, would stay within its equal share of a capacity. */
  public boolean fitsShare(Flow flow, long cost, long capacity) {
    long share = capacity;
    var node = root;
    for (var key : flow.path()) {
      var child = node.children.get(key);
      if (child == null) {
        return cost <= share / (node.children.size() + 1);
      }
      share /= node.children.size();
      node = child;
    }
    return node.load + cost <= share;
  }

  /** Whether an item of this flow waits. */
  public boolean hasWaiting(Flow flow) {
    var node = root;
    for (var key : flow.path()) {
      node = node.children.get(key);
      if (node == null) {
        return false;
      }
    }
    return node.waiting > 0;
  }

  /** The number of branches and leaves, which determines the memory. */
  int nodes() {
    return count(root) - 1;
  }

  private static int count(Node<?> node) {
    return 1 + node.children.values().stream().mapToInt(FairQueue::count).sum();
  }
}
