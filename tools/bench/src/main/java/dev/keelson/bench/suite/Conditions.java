package dev.keelson.bench.suite;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** The options of the suite that change how a load runs. */
final class Conditions {
  @Option(
      names = "--load-options",
      paramLabel = "OPTIONS",
      description =
          "Options of 'keelson bench' that override those of each throughput load, such as"
              + " '--value-size 4096'.")
  String loadOptions = "";

  @Option(
      names = "--warm",
      description =
          "Before each throughput load, repeat it until the members' JIT compilers are idle 80%% of"
              + " the time, for at most a minute. This replaces the fixed warm-up.")
  boolean warm;

  @Option(
      names = "--keys",
      paramLabel = "N",
      description =
          "Keys in the snapshot and delete scenarios, and the most in others (default: 1000000)."
              + " Objects of 10 KiB in steady-state (default: 150000).")
  Optional<Integer> keys = Optional.empty();

  @Option(
      names = "--kills",
      paramLabel = "N",
      description = "Leader crashes in each round of leader-killed (default: 20).")
  Optional<Integer> kills = Optional.empty();

  @Option(
      names = "--busy",
      paramLabel = "N",
      description = "Run N CPU-bound processes during the throughput loads (default: 0).")
  int busy;

  @Option(
      names = "--memory",
      paramLabel = "MIB",
      description = "Limit the memory of each member and command with a cgroup. Requires root.")
  int memoryMiB;

  @Option(
      names = "--etcdctl",
      paramLabel = "COMMAND",
      description = "The peer's client; in steady-state, that of all stores (default: etcdctl).")
  String etcdctl = "etcdctl";

  @Option(
      names = "--etcdutl",
      paramLabel = "COMMAND",
      description = "The tool that restores the peer's snapshots (default: etcdutl).")
  String etcdutl = "etcdutl";

  @Option(
      names = "--stall-tool",
      paramLabel = "PROGRAM",
      description = "The program built from tools/bench/src/main/go/stall, for the load stalls.")
  Optional<Path> stallTool = Optional.empty();

  @Option(names = "--no-hung-disks", description = "Omit the hung disks from the load stalls.")
  boolean noHungDisks;

  /** Throws an {@link IllegalArgumentException} that names an invalid option and its limits. */
  void validate() {
    keys.ifPresent(count -> within("--keys", count, 1, 100_000_000));
    kills.ifPresent(count -> within("--kills", count, 1, 1_000));
    within("--busy", busy, 0, 256);
    within("--memory", memoryMiB, 0, 1 << 24);
  }

  static void within(String option, int value, int min, int max) {
    if (value < min || value > max) {
      throw new IllegalArgumentException(
          "%s must be from %d to %d, not %d".formatted(option, min, max, value));
    }
  }

  List<String> loadArguments() {
    return loadOptions.isBlank() ? List.of() : List.of(loadOptions.strip().split("\\s+", -1));
  }

  /** What a reader of the results must know, because the titles of the loads do not say it. */
  List<String> notes() {
    return Stream.of(
            loadOptions.isBlank() ? "" : "The throughput loads ran with " + loadOptions + ".",
            busy == 0 ? "" : busy + " CPU-bound processes ran during the throughput loads.",
            memoryMiB == 0 ? "" : "Each member was limited to " + memoryMiB + " MiB.")
        .filter(note -> !note.isEmpty())
        .toList();
  }
}
