package dev.keelson.machine.testing;

import dev.keelson.raft.RandomSource;

/** Always draws the same number. */
public record FixedRandom(int draw) implements RandomSource {
  @Override
  public int nextInt(int bound) {
    return draw;
  }

  @Override
  public long nextLong() {
    return draw;
  }
}
