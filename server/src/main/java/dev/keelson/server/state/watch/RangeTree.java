package dev.keelson.server.state.watch;

import dev.keelson.raft.Bytes;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Watchers by key range: a treap ordered by the ranges' beginnings, in which every subtree knows
 * its furthest end. Finding the ranges around a key costs the logarithm of the number of ranges for
 * each one found.
 */
final class RangeTree {
  /** As the end of a range: all keys from its beginning on. */
  static final byte[] INFINITY = {};

  private final RandomGenerator random;
  private @Nullable Node root;

  private static final class Node {
    final byte[] from;
    final byte[] to;
    final long priority;
    WatcherGroup watchers;
    byte[] furthest;
    @Nullable Node left;
    @Nullable Node right;

    Node(byte[] from, byte[] to, long priority, Watcher first) {
      this.from = from;
      this.to = to;
      this.priority = priority;
      this.watchers = first;
      this.furthest = to;
    }

    int compareTo(byte[] otherFrom, byte[] otherTo) {
      int byFrom = Arrays.compareUnsigned(from, otherFrom);
      return byFrom != 0 ? byFrom : Arrays.compareUnsigned(to, otherTo);
    }

    Node refreshed() {
      furthest = to;
      if (left != null) {
        furthest = later(furthest, left.furthest);
      }
      if (right != null) {
        furthest = later(furthest, right.furthest);
      }
      return this;
    }
  }

  /**
   * @param random for the priorities that balance the tree, whatever the ranges are
   */
  RangeTree(RandomGenerator random) {
    this.random = random;
  }

  private static byte[] later(byte[] one, byte[] other) {
    if (one.length == 0 || other.length == 0) {
      return INFINITY;
    }
    return Arrays.compareUnsigned(one, other) >= 0 ? one : other;
  }

  void add(byte[] from, byte[] to, Watcher watcher) {
    root = add(root, from, to, watcher);
  }

  private Node add(@Nullable Node node, byte[] from, byte[] to, Watcher watcher) {
    if (node == null) {
      return new Node(from, to, random.nextLong(), watcher);
    }
    int order = node.compareTo(from, to);
    if (order == 0) {
      node.watchers = node.watchers.add(watcher);
      return node;
    }
    if (order > 0) {
      var left = add(node.left, from, to, watcher);
      node.left = left;
      return left.priority > node.priority ? rotatedRight(node, left) : node.refreshed();
    }
    var right = add(node.right, from, to, watcher);
    node.right = right;
    return right.priority > node.priority ? rotatedLeft(node, right) : node.refreshed();
  }

  private static Node rotatedRight(Node node, Node left) {
    node.left = left.right;
    left.right = node.refreshed();
    return left.refreshed();
  }

  private static Node rotatedLeft(Node node, Node right) {
    node.right = right.left;
    right.left = node.refreshed();
    return right.refreshed();
  }

  void remove(byte[] from, byte[] to, Watcher watcher) {
    root = remove(root, from, to, watcher);
  }

  private static @Nullable Node remove(
      @Nullable Node node, byte[] from, byte[] to, Watcher watcher) {
    if (node == null) {
      throw new IllegalStateException("a watcher is missing from its index");
    }
    int order = node.compareTo(from, to);
    if (order > 0) {
      node.left = remove(node.left, from, to, watcher);
    } else if (order < 0) {
      node.right = remove(node.right, from, to, watcher);
    } else {
      var rest = node.watchers.remove(watcher);
      if (rest == null) {
        return merged(node.left, node.right);
      }
      node.watchers = rest;
    }
    return node.refreshed();
  }

  /** Joins two trees; all of the first are ordered before all of the second. */
  private static @Nullable Node merged(@Nullable Node first, @Nullable Node second) {
    if (first == null) {
      return second;
    }
    if (second == null) {
      return first;
    }
    if (first.priority > second.priority) {
      first.right = merged(first.right, second);
      return first.refreshed();
    }
    second.left = merged(first, second.left);
    return second.refreshed();
  }

  /** Calls the action for every watcher. */
  void forEach(Consumer<Watcher> action) {
    visit(root, action);
  }

  private static void visit(@Nullable Node node, Consumer<Watcher> action) {
    if (node != null) {
      visit(node.left, action);
      node.watchers.forEach(action);
      visit(node.right, action);
    }
  }

  /** Calls the action for every watcher whose range contains the key. */
  void forEach(Bytes key, Consumer<Watcher> action) {
    visit(root, key, action);
  }

  private static void visit(@Nullable Node start, Bytes key, Consumer<Watcher> action) {
    var node = start;
    while (node != null && (node.furthest.length == 0 || compare(key, node.furthest) < 0)) {
      visit(node.left, key, action);
      if (compare(key, node.from) < 0) {
        return;
      }
      if (node.to.length == 0 || compare(key, node.to) < 0) {
        node.watchers.forEach(action);
      }
      node = node.right;
    }
  }

  private static int compare(Bytes key, byte[] bound) {
    int offset = key.backingOffset();
    return Arrays.compareUnsigned(
        key.backingArray(), offset, offset + key.length(), bound, 0, bound.length);
  }
}
