package dev.keelson.chaos.harness;

import dev.keelson.chaos.nemesis.FaultKind;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Disks and clocks of members on this machine, as far as a scenario has faults of them and the
 * machine allows it. Members may be processes or containers: both call the C library, and may have
 * a disk of their own.
 */
final class HostMachines implements Machines, AutoCloseable {
  private static final Set<FaultKind> BY_LIBRARY =
      Set.of(
          FaultKind.SLOW_DISK,
          FaultKind.HANG_DISK,
          FaultKind.SHIFT_CLOCKS,
          FaultKind.POWER_LOSS_LEADER,
          FaultKind.POWER_LOSS_ALL);

  private final Path directory;
  private final int members;
  private final boolean asksLibrary;
  private final List<Machine> machines;
  private final Optional<SmallDisk> disk;
  // One for each member; empty if no member loses power.
  private final List<Unsynced> unsynced = new ArrayList<>();
  private final AtomicBoolean closed = new AtomicBoolean();

  private HostMachines(
      Path directory,
      int members,
      boolean asksLibrary,
      List<Machine> machines,
      Optional<SmallDisk> disk) {
    this.directory = directory;
    this.members = members;
    this.asksLibrary = asksLibrary;
    this.machines = List.copyOf(machines);
    this.disk = disk;
  }

  /**
   * Prepares only what the faults of the scenario need.
   *
   * @param asksLibrary whether members call the C library for syncs and times
   * @param place for the members' data
   */
  static HostMachines prepare(boolean asksLibrary, Scenario scenario, Path place)
      throws IOException {
    // The kernel's name of the directory, which the preloaded library compares with.
    Path directory = place.toRealPath();
    int members = scenario.members();
    var machines = new ArrayList<Machine>();
    if (asksLibrary && scenario.faults().stream().anyMatch(BY_LIBRARY::contains)) {
      Optional<Path> library =
          Machine.library(Files.createDirectory(directory.resolve("machines")));
      for (int member = 0; member < members && library.isPresent(); member++) {
        machines.add(Machine.of(library.get(), library.get().resolveSibling("m" + member)));
      }
    }
    Optional<SmallDisk> disk =
        scenario.faults().contains(FaultKind.FILL_DISK)
            ? SmallDisk.mount(place(directory, members - 1))
            : Optional.empty();
    return new HostMachines(directory, members, asksLibrary, machines, disk);
  }

  /** To be called before members are created that will lose power. */
  void noteUnsynced() throws IOException {
    for (int member = 0; member < machines.size(); member++) {
      Path notes = machines.get(member).directory().resolve("m" + member + ".unsynced");
      unsynced.add(Unsynced.of(data(member), notes));
    }
  }

  Optional<String> lacks(FaultKind kind) {
    if (kind == FaultKind.FILL_DISK && disk.isEmpty()) {
      return Optional.of("a full disk requires permission to mount a tmpfs (root)");
    }
    if (BY_LIBRARY.contains(kind) && !asksLibrary) {
      return Optional.of("this program bypasses the C library for syncs and clocks");
    }
    if (BY_LIBRARY.contains(kind) && machines.isEmpty()) {
      return Optional.of("disk and clock faults require Linux and a C compiler (cc)");
    }
    return Optional.empty();
  }

  /** To be called before containers are created. */
  void admitContainers() throws IOException {
    if (disk.isPresent()) {
      disk.get().admitAnybody();
    }
  }

  private static Path place(Path directory, int member) {
    return directory.resolve("m" + member);
  }

  /** The data directory of a member. */
  Path data(int member) {
    return disk.filter(_ -> member == crampedMember())
        .map(SmallDisk::data)
        .orElse(place(directory, member));
  }

  /** Environment variables for a member's process. */
  Map<String, String> variables(int member) {
    var variables = new TreeMap<String, String>();
    if (!machines.isEmpty()) {
      variables.putAll(machines.get(member).variables());
    }
    if (!unsynced.isEmpty()) {
      variables.putAll(unsynced.get(member).variables());
    }
    return variables;
  }

  /** To be called when a member's data were deleted. */
  void renew(int member) throws IOException {
    if (!unsynced.isEmpty()) {
      unsynced.get(member).forget();
    }
  }

  /**
   * Mounts for a member's container, by the path on this machine; none if it has no faults.
   *
   * @param dataInside the container's data directory
   */
  Map<Path, String> mounts(int member, String dataInside) {
    var mounts = new TreeMap<Path, String>();
    if (!machines.isEmpty()) {
      // The same path inside, since the variables name it.
      Path place = machines.get(member).directory();
      mounts.put(place, place.toString());
    }
    disk.filter(_ -> member == crampedMember())
        .ifPresent(small -> mounts.put(small.data(), dataInside));
    return mounts;
  }

  @Override
  public int crampedMember() {
    return members - 1;
  }

  @Override
  public void fillDisk(long leftBytes) {
    disk.orElseThrow().fill(leftBytes);
  }

  @Override
  public void emptyDisk() {
    disk.orElseThrow().empty();
  }

  @Override
  public long usableBytes() {
    return disk.orElseThrow().usableBytes();
  }

  @Override
  public void slowSyncs(int member, Duration by) {
    machines.get(member).slowSyncs(by);
  }

  @Override
  public boolean hangWal(int member, boolean hangs) {
    machines.get(member).hangWal(hangs);
    return true;
  }

  @Override
  public long slowSyncs() {
    return machines.stream().mapToLong(Machine::slowSyncs).sum();
  }

  @Override
  public long losePower(int member) {
    try {
      return unsynced.get(member).lose();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void shiftClock(int member, Duration by) {
    machines.get(member).shiftClock(by);
  }

  @Override
  public long wrongTimes(int member) {
    return machines.get(member).wrongTimes();
  }

  /** To be called when no member runs any more. */
  @Override
  public void close() {
    if (!closed.compareAndSet(false, true)) {
      return;
    }
    disk.ifPresent(SmallDisk::close);
    try {
      for (Machine machine : machines) {
        machine.close();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
