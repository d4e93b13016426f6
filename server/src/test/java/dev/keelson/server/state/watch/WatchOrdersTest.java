package dev.keelson.server.state.watch;

import static dev.keelson.server.state.watch.WatchWorld.bytes;
import static dev.keelson.server.state.watch.WatchWorld.key;
import static dev.keelson.server.state.watch.WatchWorld.range;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Any four concurrent operations on a hub, in every order, and after each of them every possible
 * progress of the hub's two workers.
 */
@Tag("W11")
@Tag("W12")
@Tag("W26")
@Tag("full")
class WatchOrdersTest {
  private static final int CONCURRENT = 4;

  /** A scan reads one revision, so that the hub runs between two of them. */
  private static final WatchLimits SHORT_SCANS =
      new WatchLimits(
          50, 1 << 20, 1_000, 1 << 20, 1 << 20, 1 << 20, 1, 1 << 20, 1 << 20, 2, 1_000, 4L << 20);

  private enum Operation {
    PUT_TWO,
    /** Readers see the change, and the hub is notified with the next write. */
    DELETE_UNANNOUNCED,
    WATCH_FROM_NOW,
    WATCH_FROM_THE_PAST,
    CANCEL,
    ASK_FOR_PROGRESS,
    COMPACT,
    INSTALL_SNAPSHOT
  }

  /** The workers' progress before the next operation. */
  private enum Work {
    NOTHING,
    TURN,
    TURN_AND_SCAN
  }

  private record Step(Operation operation, Work work) {}

  private int orders;

  @Test
  void everyWatcherHearsItsPartOfHistoryInEveryOrder() {
    extend(new ArrayList<>(), EnumSet.allOf(Operation.class));

    assertThat(orders).isEqualTo(8 * 7 * 6 * 5 * 3 * 3 * 3);
  }

  /** The workers finish after the last operation, so it needs no choice. */
  private void extend(List<Step> steps, EnumSet<Operation> left) {
    for (var operation : left) {
      var others = EnumSet.copyOf(left);
      others.remove(operation);
      for (var work :
          steps.size() == CONCURRENT - 1 ? List.of(Work.NOTHING) : List.of(Work.values())) {
        steps.add(new Step(operation, work));
        if (steps.size() == CONCURRENT) {
          run(steps);
        } else {
          extend(steps, others);
        }
        steps.removeLast();
      }
    }
  }

  private void run(List<Step> steps) {
    orders++;
    try {
      new Run().run(steps);
    } catch (AssertionError e) {
      throw new AssertionError("in the order " + steps, e);
    }
  }

  /** Two revisions of history, one watcher that is up to date and one that lags. */
  private static final class Run {
    private final WatchWorld world = new WatchWorld(SHORT_SCANS, 1);
    private final CheckedClient client = new CheckedClient(world);

    Run() {
      watch(0);
      world.settle();
      client.check();
      putTwo();
      world.put("b", "1");
      watch(2);
    }

    void run(List<Step> steps) {
      for (var step : steps) {
        perform(step.operation());
        perform(step.work());
        client.check();
      }
      world.announce();
      world.settle();
      client.check();
      client.checkComplete();
    }

    private void perform(Operation operation) {
      switch (operation) {
        case PUT_TWO -> putTwo();
        case DELETE_UNANNOUNCED -> world.commit(txn -> txn.deleteRange(key("a")));
        case WATCH_FROM_NOW -> watch(0);
        case WATCH_FROM_THE_PAST -> watch(3);
        case CANCEL -> client.outlet.stream.cancel(0);
        case ASK_FOR_PROGRESS -> client.outlet.stream.requestProgress();
        case COMPACT -> world.compact(3);
        case INSTALL_SNAPSHOT -> world.replace();
      }
    }

    private void perform(Work work) {
      if (work != Work.NOTHING) {
        world.hub.turn();
      }
      if (work == Work.TURN_AND_SCAN) {
        world.scan();
      }
    }

    private void putTwo() {
      world.write(
          txn -> {
            txn.put(bytes("a"), bytes("1"), 0);
            txn.put(bytes("b"), bytes("1"), 0);
          });
    }

    private void watch(long start) {
      client.create(range("a", "c"), start, WatchSpec.Options.PLAIN);
    }
  }
}
