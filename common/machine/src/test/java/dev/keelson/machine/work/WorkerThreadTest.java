package dev.keelson.machine.work;

class WorkerThreadTest extends WorkerContract {
  WorkerThreadTest() {
    super(new WorkerThreads().worker("test-worker"));
  }
}
