package dev.keelson.raft.search;

import dev.keelson.raft.Bytes;
import dev.keelson.raft.RaftConfig;
import dev.keelson.raft.RandomSource;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.IntBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Identifies a member's state by all fields that can be reached from some roots, so that fields of
 * later versions are included automatically. Records are compared with {@code equals}.
 *
 * <p>Excluded are the clock, which has no part in an exploration, and fields that are computed from
 * others. The sequence of an append counts only by its distance from the last durable one.
 */
public final class Fingerprints {
  private static final Set<String> LEFT_OUT_OF_THE_CORE =
      Set.of(
          "ElectionTimer",
          "PendingReads.now",
          "RequestForwarding.ticksSinceRequest",
          "Progress.ticksWithoutAnswer",
          "Progress.recentlyActive",
          "Progress.activeBefore",
          "EntryTail.slice",
          "EntryTail.sliceFrom");

  /** Numbers below this stand for themselves. */
  private static final int SMALL = 1 << 16;

  private record Part(Field field, boolean isSequence) {}

  private final Set<String> leftOut = new HashSet<>(LEFT_OUT_OF_THE_CORE);
  private final Set<String> mutableRecords;
  private final Map<Object, Integer> values = new HashMap<>();
  private final Map<Class<?>, List<Part>> parts = new HashMap<>();

  private int[] numbers = new int[256];
  private int size;
  private long durableSequence;
  private final IdentityHashMap<Object, Integer> seen = new IdentityHashMap<>();

  /**
   * Classes are given by their simple names.
   *
   * @param leftOut further classes, and fields as {@code Class.field}, to ignore
   * @param mutableRecords records that refer to mutable objects, and are compared field by field
   */
  public Fingerprints(Set<String> leftOut, Set<String> mutableRecords) {
    this.leftOut.addAll(leftOut);
    this.mutableRecords = mutableRecords;
  }

  /** Numbers, one for each value and one for each repeated reference to an object. */
  public IntBuffer of(long durableSequence, Object... roots) {
    this.durableSequence = durableSequence;
    size = 0;
    seen.clear();
    for (var root : roots) {
      walk(root);
    }
    return IntBuffer.wrap(Arrays.copyOf(numbers, size));
  }

  private void add(int number) {
    if (size == numbers.length) {
      numbers = Arrays.copyOf(numbers, 2 * size);
    }
    numbers[size++] = number;
  }

  private void addValue(Object value) {
    add(values.computeIfAbsent(value, _ -> SMALL + values.size()));
  }

  private void addLong(long value) {
    if (value >= 0 && value < SMALL) {
      add((int) value);
    } else {
      addValue(value);
    }
  }

  private void walk(@Nullable Object object) {
    switch (object) {
      case null -> add(Integer.MIN_VALUE);
      case Number number -> addLong(number.longValue());
      case Boolean flag -> add(flag ? 1 : 0);
      case Enum<?> _, Bytes _ -> addValue(object);
      case Record _ when !mutableRecords.contains(object.getClass().getSimpleName()) ->
          addValue(object);
      case Optional<?> optional -> walk(optional.orElse(null));
      case Collection<?> collection -> {
        add(collection.size());
        collection.forEach(this::walk);
      }
      case Map<?, ?> map -> {
        add(map.size());
        map.forEach(
            (key, value) -> {
              walk(key);
              walk(value);
            });
      }
      default -> walkFields(object);
    }
  }

  private void walkFields(Object object) {
    var place = seen.putIfAbsent(object, seen.size());
    add(place == null ? -1 : place);
    if (place != null) {
      return;
    }
    try {
      for (var part : parts.computeIfAbsent(object.getClass(), this::partsOf)) {
        if (part.isSequence) {
          addLong(Math.max(0, part.field.getLong(object) - durableSequence));
        } else {
          walk(part.field.get(object));
        }
      }
    } catch (IllegalAccessException e) {
      throw new IllegalStateException(e);
    }
  }

  private List<Part> partsOf(Class<?> type) {
    var found = new ArrayList<Part>();
    // What a lambda captures is also held by the object that created it.
    for (var each = type; each != null && !each.isHidden(); each = each.getSuperclass()) {
      for (var field : each.getDeclaredFields()) {
        String name = each.getSimpleName();
        if (!Modifier.isStatic(field.getModifiers())
            && !field.getType().equals(RaftConfig.class)
            && !field.getType().equals(RandomSource.class)
            && !leftOut.contains(name)
            && !leftOut.contains(name + "." + field.getName())) {
          field.setAccessible(true);
          found.add(new Part(field, field.getName().endsWith("equence")));
        }
      }
    }
    return found;
  }
}
