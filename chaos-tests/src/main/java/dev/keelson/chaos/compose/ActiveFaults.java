package dev.keelson.chaos.compose;

import com.google.gson.Gson;
import dev.keelson.chaos.compose.Injection.Effect;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The active faults of a project, in a file that all commands share. A fault is recorded before it
 * is injected, and forgotten after it is healed, so an interrupted command leaves nothing that
 * {@link #heal} would miss. Each instance is used by one thread.
 */
final class ActiveFaults {
  private static final int ATTEMPTS = 3;

  /** A fault with its number, which no other fault of the project gets. */
  record Active(int number, Injection fault) {}

  private record State(int lastNumber, List<Active> active) {}

  private final String name;
  private final Path file;
  private State state = new State(0, List.of());

  /** The name must be that of an existing project. */
  ActiveFaults(Path directory, String name) {
    this.name = name;
    this.file = directory.resolve(name.replace('/', '_') + ".json");
  }

  Project project() {
    return Project.read(name);
  }

  /** Injects a fault and checks its effect. If either fails, the fault is healed again. */
  Active inject(Injection fault) {
    return locked(
        () -> {
          for (Container target : project().containers()) {
            // Healing would otherwise undo what the user did.
            if (target.isPaused()
                && fault.does(Effect.PAUSE, target)
                && !any(Effect.PAUSE, target)) {
              throw new IllegalArgumentException(target.name() + " is already paused");
            }
          }
          var added = new Active(state.lastNumber() + 1, fault);
          var all = new ArrayList<>(state.active());
          all.add(added);
          save(new State(added.number(), all));
          try {
            begin(fault);
            Optional<String> problem = lackOfEffect(fault);
            if (problem.isPresent()) {
              throw new IllegalStateException(fault.text() + " had no effect: " + problem.get());
            }
            return added;
          } catch (IllegalStateException e) {
            end(List.of(added));
            throw e;
          }
        });
  }

  private void begin(Injection fault) {
    for (Container target : project().containers()) {
      if (fault.does(Effect.PAUSE, target) && target.isRunning() && !target.isPaused()) {
        Engine.post(target, "pause");
      } else if (fault.does(Effect.KILL, target) && target.isRunning()) {
        Engine.post(target, "kill");
        Engine.post(target, "wait");
      }
    }
    applyRules(faults(), fault.ends().collect(Collectors.toSet()));
  }

  /** Why an active fault has no effect; empty if it has. */
  Optional<String> lackOfEffect(Injection fault) {
    return check(network -> network.findUnaffected(fault));
  }

  /** Repeats a failed check if a container has started or exited during it. */
  private Optional<String> check(Function<Network, Optional<String>> probe) {
    for (int attempt = 1; ; attempt++) {
      Project project = project();
      Optional<String> problem;
      try {
        problem = probe.apply(new Network(project, faults()));
      } catch (IllegalStateException e) {
        problem = Optional.of("a probe failed: " + e.getMessage());
      }
      if (problem.isEmpty() || attempt == ATTEMPTS || project.equals(project())) {
        return problem;
      }
    }
  }

  /** The active faults. Containers that have restarted get their rules again. */
  List<Active> refresh() {
    return locked(
        () -> {
          applyRules(faults(), Set.of());
          return state.active();
        });
  }

  /**
   * Repeats a step while any fault is active and the step returns true. Returns at once if another
   * process is doing so.
   */
  void whileActive(BooleanSupplier step) throws IOException {
    boolean isStopped = false;
    // The process for a new fault may have found the lock taken just before it was released.
    while (!isStopped && isAnyActive()) {
      try (var channel = lockFile(".keeper");
          var lock = channel.tryLock()) {
        isStopped = lock == null;
        while (!isStopped && isAnyActive()) {
          isStopped = !step.getAsBoolean();
        }
      }
    }
  }

  /** Heals some faults, and returns them. The other faults stay in effect. */
  List<Active> heal(Predicate<Active> which) {
    return locked(
        () -> {
          List<Active> healed = state.active().stream().filter(which).toList();
          end(healed);
          for (Active one : healed) {
            Optional<String> problem = check(network -> network.findBroken(one.fault()));
            if (problem.isPresent()) {
              throw new IllegalStateException("the faults were removed, but " + problem.get());
            }
          }
          return healed;
        });
  }

  private void end(List<Active> healed) {
    List<Active> rest = state.active().stream().filter(one -> !healed.contains(one)).toList();
    var failures = new ArrayList<String>();
    for (Container target : project().containers()) {
      try {
        if (!target.isRunning()
            && any(Effect.KILL, target, healed)
            && !any(Effect.KILL, target, rest)) {
          Engine.post(target, "start");
          if (any(Effect.PAUSE, target, rest)) {
            Engine.post(target, "pause");
          }
        } else if (target.isPaused()
            && any(Effect.PAUSE, target, healed)
            && !any(Effect.PAUSE, target, rest)) {
          Engine.post(target, "unpause");
        }
      } catch (IllegalStateException e) {
        failures.add(target.name() + ": " + e.getMessage());
      }
    }
    applyRules(
        rest.stream().map(Active::fault).toList(),
        healed.stream().flatMap(one -> one.fault().ends()).collect(Collectors.toSet()));
    if (!failures.isEmpty()) {
      throw new IllegalStateException(
          "failed to heal " + String.join("; ", failures) + "; fix that, and run heal again");
    }
    save(new State(state.lastNumber(), rest));
  }

  /** Updates the containers that the faults involve, and further ones by their IDs. */
  private void applyRules(List<Injection> faults, Set<String> further) {
    var ids = new HashSet<>(further);
    faults.forEach(fault -> fault.ends().forEach(ids::add));
    for (int attempt = 1; ; attempt++) {
      var network = new Network(project(), faults);
      try {
        network.project().containers().stream()
            .filter(container -> ids.contains(container.id()) && container.hasOwnNetwork())
            .forEach(network::apply);
        return;
      } catch (IllegalStateException e) {
        // A container may have exited since it was listed.
        if (attempt == ATTEMPTS) {
          throw e;
        }
      }
    }
  }

  boolean isAnyActive() {
    return locked(() -> !state.active().isEmpty());
  }

  private FileChannel lockFile(String suffix) throws IOException {
    Path lock = file.resolveSibling(file.getFileName() + suffix);
    return FileChannel.open(lock, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
  }

  private boolean any(Effect effect, Container target) {
    return any(effect, target, state.active());
  }

  private static boolean any(Effect effect, Container target, List<Active> faults) {
    return faults.stream().anyMatch(one -> one.fault().does(effect, target));
  }

  private List<Injection> faults() {
    return state.active().stream().map(Active::fault).toList();
  }

  private <T> T locked(Supplier<T> action) {
    // A file lock excludes only other processes.
    synchronized (ActiveFaults.class) {
      return withFileLock(action);
    }
  }

  private <T> T withFileLock(Supplier<T> action) {
    try (var channel = lockFile(".lock");
        var _ = channel.lock()) {
      // The file can be empty after a crash of the host, which has also ended all faults.
      if (Files.exists(file) && Files.size(file) > 0) {
        state = new Gson().fromJson(Files.readString(file), State.class);
      }
      Project project = project();
      List<Active> gone =
          state.active().stream().filter(one -> !one.fault().existsIn(project)).toList();
      if (!gone.isEmpty()) {
        end(gone);
      }
      return action.get();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void save(State next) {
    try {
      Path written = file.resolveSibling(file.getFileName() + ".new");
      Files.writeString(written, new Gson().toJson(next));
      Files.move(written, file, StandardCopyOption.ATOMIC_MOVE);
      state = next;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
