package dev.keelson.machine.work;

import java.util.function.Consumer;

/** A round that reports the failure of its worker to a listener. */
public abstract class ReportingRound implements Round {
  private final Consumer<Throwable> failed;

  protected ReportingRound(Consumer<Throwable> failed) {
    this.failed = failed;
  }

  @Override
  public void failed(Throwable cause) {
    failed.accept(cause);
  }
}
