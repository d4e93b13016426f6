package dev.keelson.machine.work;

/** Hands every call on to another round, for a class that changes one of them. */
public abstract class ForwardingRound implements Round {
  private final Round round;

  protected ForwardingRound(Round round) {
    this.round = round;
  }

  @Override
  public long run() {
    return round.run();
  }

  @Override
  public boolean hasWork() {
    return round.hasWork();
  }

  @Override
  public boolean gathersLoad() {
    return round.gathersLoad();
  }

  @Override
  public long steps() {
    return round.steps();
  }

  @Override
  public void end() {
    round.end();
  }

  @Override
  public void failed(Throwable cause) {
    round.failed(cause);
  }
}
