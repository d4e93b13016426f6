package dev.keelson.simulation;

import dev.keelson.machine.work.Round;
import dev.keelson.machine.work.Worker;
import dev.keelson.machine.work.Workers;
import dev.keelson.raft.Invariant;
import org.jspecify.annotations.Nullable;

/** Workers of one process of a member: each run is an event, some time after it is due. */
final class SimulatedWorkers implements Workers {
  private static final long YIELD_NANOS = 1_000;

  /** A stalled worker checks this often whether it may run again, since stalls can end early. */
  private static final long LOOK_NANOS = 100_000_000;

  private final MemberLife life;

  SimulatedWorkers(MemberLife life) {
    this.life = life;
  }

  @Override
  public Worker worker(String name) {
    var worker = new Simulated(name);
    life.register(name, worker);
    return worker;
  }

  private final class Simulated implements Worker {
    private final String name;
    private @Nullable Round round;
    private Timeline.@Nullable Event next;
    private boolean running;
    private boolean woken;
    private boolean ended;

    Simulated(String name) {
      this.name = name;
    }

    @Override
    public void start(Round started) {
      if (life.starts(name)) {
        round = started;
        arrange(life.pace().beforeRound(name));
      }
    }

    @Override
    public void wake() {
      if (running) {
        woken = true;
      } else if (round != null && !ended) {
        arrange(life.pace().beforeRound(name));
      }
    }

    /** Plans the next run after this time at the latest. */
    private void arrange(long nanos) {
      long time = life.now() + nanos;
      if (next != null) {
        if (next.time() <= time) {
          return;
        }
        next.cancel();
      }
      next = life.plan(nanos, this::fire);
    }

    private void fire() {
      next = null;
      long stalled = life.stalledFor(name);
      if (stalled > 0 && !ended) {
        arrange(Math.min(stalled, LOOK_NANOS));
      } else if (!ended) {
        long nanos = runOnce();
        if (!ended && nanos != Round.WHEN_WOKEN) {
          arrange(nanos == 0 ? YIELD_NANOS : life.globalNanos(nanos));
        }
      }
    }

    @SuppressWarnings("IllegalCatch") // as a worker's thread: it ends the member
    private long runOnce() {
      var current = current();
      Invariant.check(!running, "a round of %s within a round", name);
      running = true;
      woken = false;
      try {
        long nanos = current.run();
        life.roundDone(name);
        if (woken || current.hasWork()) {
          arrange(life.pace().beforeRound(name));
        }
        return nanos;
      } catch (Throwable cause) {
        fail(current, cause);
        return Round.WHEN_WOKEN;
      } finally {
        running = false;
      }
    }

    private void fail(Round current, Throwable cause) {
      ended = true;
      if (life.isOver(cause)) {
        return;
      }
      current.failed(cause);
    }

    private Round current() {
      if (round == null) {
        throw new IllegalStateException(name + " was not started");
      }
      return round;
    }

    /** There is one thread: waiting for a run means doing it. */
    @Override
    public boolean awaitRound() {
      if (!ended) {
        runOnce();
      }
      return !ended;
    }

    @Override
    @SuppressWarnings("IllegalCatch") // the same
    public void close() {
      if (ended || round == null) {
        ended = true;
        return;
      }
      ended = true;
      try {
        round.end();
      } catch (Throwable cause) {
        if (!life.isOver(cause)) {
          round.failed(cause);
        }
      }
    }
  }
}
