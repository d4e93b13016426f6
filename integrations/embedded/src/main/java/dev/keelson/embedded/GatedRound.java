package dev.keelson.embedded;

import dev.keelson.machine.work.ForwardingRound;
import dev.keelson.machine.work.Round;

/** A round that does not begin while the gate is shut. */
final class GatedRound extends ForwardingRound {
  private final Gate gate;

  GatedRound(Round round, Gate gate) {
    super(round);
    this.gate = gate;
  }

  @Override
  public long run() {
    gate.pass();
    return super.run();
  }
}
