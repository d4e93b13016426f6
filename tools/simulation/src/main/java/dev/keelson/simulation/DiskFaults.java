package dev.keelson.simulation;

import dev.keelson.machine.testing.FaultPlan;
import dev.keelson.machine.testing.FaultPlan.Operation;
import dev.keelson.machine.testing.FaultPlan.Verdict;
import dev.keelson.machine.testing.ReadFaults;
import dev.keelson.machine.testing.SimulatedDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/** Chooses which operation of a disk fails, and how. Counts the faults that took effect. */
final class DiskFaults {
  private static final int NEAR_OPERATIONS = 40;
  private static final int NEAR_READS = 30;

  /** Greater than any choice that is drawn: only templates aim at a place. */
  private static final int FIRST_PLACE = 1 << 20;

  private static final List<Operation> OPERATIONS =
      List.of(
          Operation.RENAME,
          Operation.CREATE,
          Operation.SYNC_DIRECTORY,
          Operation.DELETE,
          Operation.LINK,
          Operation.TRUNCATE,
          Operation.SYNC,
          Operation.CREATE_DIRECTORY);

  private static final List<Place> PLACES = List.of(Place.ANYWHERE, Place.LOG, Place.SWITCH);

  private final World world;

  DiskFaults(World world) {
    this.world = world;
  }

  /** Files that a template can aim at. */
  enum Place {
    ANYWHERE,
    LOG,
    /** The directory of a snapshot that replaces the store. */
    SWITCH;

    private boolean has(Path file) {
      return switch (this) {
        case ANYWHERE -> true;
        case LOG -> file.startsWith("/data/member/wal");
        case SWITCH -> file.endsWith("state/incoming") || file.endsWith("state/CURRENT.new");
      };
    }

    private static Place of(Path file) {
      return LOG.has(file) ? LOG : SWITCH.has(file) ? SWITCH : ANYWHERE;
    }
  }

  /**
   * The choice that hits the next operation of this kind in this place.
   *
   * @param second a crash after the operation instead of before it; a full disk instead of an error
   */
  static int toMeet(Operation operation, Place place, boolean second) {
    int which = OPERATIONS.indexOf(operation) + (second ? OPERATIONS.size() : 0);
    return which + PLACES.indexOf(place) * FIRST_PLACE;
  }

  FaultPlan crashSoon(SimulatedMember victim, Fault fault) {
    return FaultPlan.at(
        victim.disk().operations() + fault.choice() % NEAR_OPERATIONS,
        fault.choice() % 2 == 0 ? Verdict.CRASH_BEFORE : Verdict.CRASH_AFTER);
  }

  FaultPlan errorSoon(SimulatedMember victim, Fault fault) {
    return FaultPlan.at(
        victim.disk().operations() + fault.choice() % NEAR_OPERATIONS,
        fault.choice() % 3 == 0 ? Verdict.FULL : Verdict.FAIL);
  }

  FaultPlan crashAt(Fault fault) {
    return next(fault, Verdict.CRASH_BEFORE, Verdict.CRASH_AFTER);
  }

  FaultPlan errorAt(Fault fault) {
    return next(fault, Verdict.FULL, Verdict.FAIL);
  }

  private FaultPlan next(Fault fault, Verdict first, Verdict second) {
    int choice = fault.choice();
    var operation = OPERATIONS.get(choice % OPERATIONS.size());
    var place = PLACES.get(choice / FIRST_PLACE);
    boolean isFirst = choice / OPERATIONS.size() % 2 == 0;
    return counted(FaultPlan.nth(operation, 0, isFirst ? first : second).onlyFor(place::has));
  }

  private FaultPlan counted(FaultPlan plan) {
    return (number, operation, path) -> {
      var verdict = plan.judge(number, operation, path);
      if (verdict != Verdict.PROCEED) {
        world.count("disk %s at %s, %s".formatted(verdict, operation, Place.of(path)));
      }
      return verdict;
    };
  }

  // ---- Damage -----------------------------------------------------------------------------------

  /** Flips a bit in a file at rest; only one member of a run loses data. */
  void rot(SimulatedMember victim, Fault fault) {
    if (!world.mayDamage(victim)) {
      return;
    }
    var chance = new Chance(fault.choice());
    try {
      var files = new ArrayList<Path>();
      collect(victim.disk(), victim.config().identity().dataDir(), files);
      if (!files.isEmpty()) {
        var file = chance.oneOf(files);
        victim.disk().flipBit(file, bitOf(victim.disk().contents(file), chance));
        victim.isDamaged("bits that flipped at rest");
        world.log("a bit of %s of %s flips", file, victim.name());
      }
    } catch (IOException e) {
      throw new UncheckedIOException("a simulated disk that cannot be read", e);
    }
  }

  /** Flips one of the last bits of the WAL, or erases its last bytes. */
  static void corruptWalEnd(SimulatedMember victim, boolean zeros, Chance chance) {
    var disk = victim.disk();
    Path wal = victim.config().identity().dataDir().resolve("member/wal");
    try {
      Path file =
          wal.resolve(
              disk.list(wal).stream().filter(name -> name.endsWith(".wal")).toList().getLast());
      byte[] content = disk.contents(file);
      int end = content.length;
      while (content[end - 1] == 0) {
        end--;
      }
      int at = Math.max(0, end - chance.between(2, 200));
      if (zeros) {
        Arrays.fill(content, at, end, (byte) 0);
      } else {
        content[at] ^= (byte) (1 << chance.nextInt(Byte.SIZE));
      }
      disk.plant(file, content);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void collect(SimulatedDisk disk, Path directory, List<Path> files)
      throws IOException {
    for (var name : disk.list(directory)) {
      var path = directory.resolve(name);
      if (disk.isDirectory(path)) {
        collect(disk, path, files);
      } else if (disk.contents(path).length > 0) {
        files.add(path);
      }
    }
  }

  /** Mostly a written part: much of a log is allocated space that is still empty. */
  private static long bitOf(byte[] content, Chance chance) {
    int at = chance.nextInt(content.length);
    boolean anywhere = chance.happens(0.2);
    for (int step = 0; !anywhere && content[at] == 0 && step < content.length; step++) {
      at = (at + 1) % content.length;
    }
    return (long) at * Byte.SIZE + chance.nextInt(Byte.SIZE);
  }

  /** Lets one of the next writes to the log go to the wrong offset. */
  void writeAstray(SimulatedMember victim, Fault fault) {
    if (!world.mayDamage(victim)) {
      return;
    }
    var plan =
        FaultPlan.nth(Operation.WRITE, fault.choice() % NEAR_OPERATIONS, Verdict.MISDIRECT)
            .onlyFor(Place.LOG::has);
    victim
        .disk()
        .inject(
            (number, operation, path) -> {
              var verdict = plan.judge(number, operation, path);
              if (verdict == Verdict.MISDIRECT) {
                victim.wroteAstray();
              }
              return verdict;
            });
  }

  /** Most reads happen at a start: every other time the member is restarted. */
  void misread(SimulatedMember victim, Fault fault, ReadFaults.Verdict verdict) {
    if (fault.choice() % 2 == 0) {
      victim.kill(fault.durationNanos());
    }
    var place = fault.choice() / 2 % 2 == 0 ? Place.ANYWHERE : Place.LOG;
    int which = fault.choice() / 4 % NEAR_READS;
    var reads = new AtomicInteger();
    victim.troubleReads(
        (path, position) -> {
          boolean counts = place.has(path) && !world.monitor().isLooking();
          if (!counts || reads.getAndIncrement() != which) {
            return ReadFaults.Verdict.PROCEED;
          }
          world.count("disk %s at a read, %s".formatted(verdict, Place.of(path)));
          return verdict;
        });
  }
}
