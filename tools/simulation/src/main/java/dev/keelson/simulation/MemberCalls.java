package dev.keelson.simulation;

import dev.keelson.server.api.call.CallAudit;
import dev.keelson.server.api.call.CallBudget;
import dev.keelson.server.api.call.CallDecorator;
import dev.keelson.server.api.call.CallEnvironment;
import dev.keelson.server.api.call.MemoryBudget;
import dev.keelson.server.api.call.OpenStreams;
import dev.keelson.server.api.call.ReadPool;
import dev.keelson.server.api.call.ServiceBinder;
import dev.keelson.server.api.call.SlowCalls;
import dev.keelson.server.api.call.StreamingLimits;
import dev.keelson.server.api.port.ClientPort;
import dev.keelson.server.api.service.ServiceDependencies;
import dev.keelson.server.health.StorageError;
import dev.keelson.storage.mvcc.ReadView;
import java.util.concurrent.Executor;

/** What the calls of one member share, as on its client port. */
final class MemberCalls {
  private static final long MILLISECOND = 1_000_000;
  private static final int MAX_MESSAGE_BYTES = 2 << 20;
  private static final int SMALL_QUEUE = 4;

  private final World world;
  private final MemberLife life;
  private final MemoryBudget budget;
  private final CallEnvironment environment;

  MemberCalls(World world, MemberLife life, ServiceDependencies member) {
    this.world = world;
    this.life = life;
    long bytes = world.settings().tasks().clientMemoryBytes();
    this.budget = new MemoryBudget(bytes == 0 ? CallBudget.DEFAULT : small(bytes));
    this.environment =
        new CallEnvironment(
            ClientPort.gate(member),
            budget,
            readPool(task -> life.plan(life.pace().beforeCall(), task), SMALL_QUEUE),
            this::failed,
            new SlowCalls(member.clock(), Long.MAX_VALUE),
            new OpenStreams(
                member.replica()::status,
                member.clock(),
                life.member().config().timing().electionTimeoutMillis()),
            member.monitoring().calls(),
            member.access(),
            MAX_MESSAGE_BYTES);
    if (bytes > 0) {
      tick();
    }
  }

  private static CallBudget small(long bytes) {
    return new CallBudget(
        bytes,
        48,
        bytes / 4,
        bytes / 3,
        SMALL_QUEUE,
        2_000,
        new StreamingLimits(128 << 10, 32 << 10, Integer.MAX_VALUE, 1_000));
  }

  private void failed(String method, Throwable cause) {
    if (StorageError.of(cause).isBadFile() && world.badStores().mayWait(life.member())) {
      life.readFailed(cause);
      return;
    }
    throw cause instanceof RuntimeException unchecked
        ? unchecked
        : new IllegalStateException(method, cause);
  }

  private void tick() {
    if (budget.waitingCalls() > 0) {
      world.count("ticks with calls that wait for memory");
    }
    budget.tick();
    life.plan(MemoryBudget.TICK_MILLIS * MILLISECOND, this::tick);
  }

  MemoryBudget budget() {
    return budget;
  }

  ReadView openView() {
    return world.planted().view(life.core().store().openView());
  }

  /** For calls that compete for one small read queue. */
  ServiceBinder binder() {
    return new ServiceBinder(environment, CallDecorator.NONE, CallAudit.NONE);
  }

  /** For a call with a read thread of its own, which is the schedule of the saved runs. */
  ServiceBinder binder(Executor reads) {
    return new ServiceBinder(
        new CallEnvironment(
            environment.gate(),
            budget,
            readPool(reads, CallBudget.DEFAULT.maxQueuedRangeReads()),
            environment.failures(),
            environment.slowCalls(),
            environment.streams(),
            environment.measures(),
            environment.access(),
            MAX_MESSAGE_BYTES),
        CallDecorator.NONE,
        CallAudit.NONE);
  }

  private ReadPool readPool(Executor threads, int maxQueued) {
    return new ReadPool(threads, maxQueued, this::openView, life.clock());
  }
}
