package dev.keelson.raft.search;

import java.nio.IntBuffer;
import java.util.List;
import java.util.function.Predicate;

/**
 * The system that an {@link Exploration} searches. Members have the IDs 1 to 3, and must be
 * deterministic.
 *
 * @param <M> a running member
 * @param <E> an event of one member, with value equality
 * @param <V> what the checks need to know about a member
 */
public interface Model<M, E, V> {
  M start(long id);

  /** Returns the member after the event. The argument is not used again. */
  M after(M member, E event);

  /** Members with equal fingerprints must behave alike from then on. */
  IntBuffer fingerprint(M member);

  /** The member gets no further events, so the view may share its objects. */
  V view(M member);

  /** The events that need no other member. */
  List<E> ownEvents(M member);

  /** The events in which a message of the sender arrives. */
  List<E> arrivals(M sender, long receiver);

  /** The events that depend on the state of all members, and that any member can have. */
  default List<E> sharedEvents(List<V> members) {
    return List.of();
  }

  /** Selects the events that are still within the scope. */
  Predicate<E> allowed(List<V> members);

  /** Whether the members start alike, so that only their IDs distinguish them. */
  boolean isSymmetric();

  /** Throws {@link Broken} if the members violate a property. */
  void check(List<V> members);

  String describe(long member, E event);
}
