package dev.keelson.machine.work;

import java.util.function.UnaryOperator;

/** Hands its round on to another worker in a wrapper. */
record WrappingWorker(Worker worker, UnaryOperator<Round> wrapper) implements Worker {
  @Override
  public void start(Round round) {
    worker.start(wrapper.apply(round));
  }

  @Override
  public void wake() {
    worker.wake();
  }

  @Override
  public boolean awaitRound() {
    return worker.awaitRound();
  }

  @Override
  public void close() {
    worker.close();
  }
}
