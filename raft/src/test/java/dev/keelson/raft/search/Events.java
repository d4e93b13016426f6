package dev.keelson.raft.search;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Numbers the events, so that a million member states can refer to them cheaply. */
final class Events<E> {
  private final Map<E, Integer> numbers = new HashMap<>();
  private final List<E> events = new ArrayList<>();

  int[] numbers(List<E> some) {
    var result = new int[some.size()];
    Arrays.setAll(result, i -> number(some.get(i)));
    return result;
  }

  private int number(E event) {
    var known = numbers.putIfAbsent(event, events.size());
    if (known != null) {
      return known;
    }
    events.add(event);
    return events.size() - 1;
  }

  E get(int number) {
    return events.get(number);
  }
}
