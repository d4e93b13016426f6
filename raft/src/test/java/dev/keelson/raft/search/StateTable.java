package dev.keelson.raft.search;

import java.util.Arrays;

/** States in the order in which they were reached, each once, with its predecessor. */
final class StateTable {
  private static final int NONE = -1;

  private long[] states = new long[1 << 16];
  private int[] before = new int[1 << 16];
  private int[] slots = new int[1 << 17];
  private int size;

  StateTable() {
    Arrays.fill(slots, NONE);
  }

  int size() {
    return size;
  }

  long get(int number) {
    return states[number];
  }

  int before(int number) {
    return before[number];
  }

  /** Whether the state is new. */
  boolean add(long state, int reachedFrom) {
    int slot = slotOf(state);
    if (slots[slot] != NONE) {
      return false;
    }
    if (size == states.length) {
      grow();
      slot = slotOf(state);
    }
    states[size] = state;
    before[size] = reachedFrom;
    slots[slot] = size++;
    return true;
  }

  private int slotOf(long state) {
    long mixed = state * 0x9E3779B97F4A7C15L;
    int slot = (int) (mixed >>> 32) & (slots.length - 1);
    while (slots[slot] != NONE && states[slots[slot]] != state) {
      slot = (slot + 1) & (slots.length - 1);
    }
    return slot;
  }

  private void grow() {
    states = Arrays.copyOf(states, 2 * size);
    before = Arrays.copyOf(before, 2 * size);
    slots = new int[4 * size];
    Arrays.fill(slots, NONE);
    for (int number = 0; number < size; number++) {
      slots[slotOf(states[number])] = number;
    }
  }
}
