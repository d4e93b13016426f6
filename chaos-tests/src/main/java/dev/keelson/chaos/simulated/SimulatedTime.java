package dev.keelson.chaos.simulated;

import dev.keelson.chaos.workload.Time;
import dev.keelson.simulation.SimulationFailure;
import dev.keelson.simulation.World;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Virtual time for clients that run on threads of their own. One thread runs at a time: a thread
 * that waits runs the timeline's events until some thread's condition is met, its own or another's,
 * and then passes control to that thread. So events keep the timeline's order, and waiting costs no
 * real time.
 */
final class SimulatedTime implements Time, AutoCloseable {
  private final World world;
  private final ArrayDeque<Turn> due = new ArrayDeque<>();
  private final Set<Turn> waiting = new LinkedHashSet<>();
  private int workers;
  private @Nullable Throwable end;

  /** Written by the thread that passes control; all other fields belong to the running thread. */
  private volatile @Nullable Thread working;

  SimulatedTime(World world) {
    this.world = world;
  }

  /** Thrown to threads that still wait when the simulation has ended. */
  private static final class WorldEnded extends IllegalStateException {
    private static final long serialVersionUID = 1;

    WorldEnded(List<String> last, Throwable reason) {
      super("the simulation has stopped; last events:\n" + String.join("\n", last), reason);
    }
  }

  /** One wait of a thread. */
  final class Turn {
    private final Thread thread;
    private boolean hasCome;

    private Turn(Thread thread) {
      this.thread = thread;
    }

    /** The condition is met: the thread runs once its turn has come. */
    void come() {
      if (!hasCome) {
        hasCome = true;
        waiting.remove(this);
        due.add(this);
      }
    }

    /** Returns when the condition is met and all earlier turns have run. */
    void await() {
      if (end == null) {
        pass(this);
      }
      if (end != null) {
        throw new WorldEnded(world.trace(), end);
      }
    }
  }

  Turn turn() {
    return turnOf(Thread.currentThread());
  }

  private Turn turnOf(Thread thread) {
    var turn = new Turn(thread);
    waiting.add(turn);
    return turn;
  }

  private void pass(Turn own) {
    var next = next();
    if (next != own) {
      handTo(next);
      standBy();
    }
  }

  private void standBy() {
    while (!Thread.currentThread().equals(working)) {
      LockSupport.park(this);
    }
  }

  private void handTo(Turn next) {
    working = next.thread;
    LockSupport.unpark(next.thread);
  }

  private Turn next() {
    while (due.isEmpty()) {
      if (end == null) {
        goOn();
      } else {
        List.copyOf(waiting).forEach(Turn::come);
      }
    }
    return due.remove();
  }

  @SuppressWarnings("IllegalCatch") // a failure ends the simulation, not this thread
  private void goOn() {
    try {
      if (!world.timeline().step(Long.MAX_VALUE)) {
        throw new SimulationFailure(
            "liveness", "deadlock: all threads are waiting and no event is scheduled");
      }
    } catch (Throwable e) {
      end = e;
    }
  }

  @Override
  public long nanos() {
    return world.timeline().now();
  }

  @Override
  public void rest(Duration time) {
    var turn = turn();
    later(time, turn::come);
    turn.await();
  }

  /**
   * Runs an event now. If it breaks an invariant, the simulation ends, and not just the calling
   * thread.
   */
  void happen(Runnable event) {
    var turn = turn();
    later(
        Duration.ZERO,
        () -> {
          event.run();
          turn.come();
        });
    turn.await();
  }

  @Override
  public void later(Duration after, Runnable work) {
    world.timeline().plan(after.toNanos(), World.CLIENTS, work);
  }

  @Override
  public Worker start(String name, Runnable work) {
    var started = new Working(name);
    var thread = Thread.ofVirtual().name(name).unstarted(() -> started.run(work));
    turnOf(thread).come();
    workers++;
    thread.start();
    return started;
  }

  private final class Working implements Worker {
    private final String name;
    private final List<Turn> joining = new ArrayList<>();
    private boolean over;

    Working(String name) {
      this.name = name;
    }

    void run(Runnable work) {
      standBy();
      try {
        work.run();
      } catch (WorldEnded e) {
        // The run already knows: every call on the ended simulation throws the same.
      } finally {
        over = true;
        workers--;
        joining.forEach(Turn::come);
        handTo(next());
      }
    }

    @Override
    public String name() {
      return name;
    }

    @Override
    public boolean join(Duration atMost) {
      if (!over) {
        var turn = turn();
        joining.add(turn);
        later(atMost, turn::come);
        // Also after the end, so that the remaining threads are ended one after the other.
        pass(turn);
      }
      return over;
    }
  }

  /** Ends the remaining threads: each gets an exception where it waits. */
  @Override
  public void close() {
    if (end == null) {
      end = new IllegalStateException("closed");
    }
    while (workers > 0) {
      pass(turn());
    }
  }
}
