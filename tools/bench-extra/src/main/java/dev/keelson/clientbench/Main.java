package dev.keelson.clientbench;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code keelson bench-clients}: measures this client and jetcd in turn on a running cluster. */
@Command(
    name = "bench-clients",
    description = "Compare Keelson's Java client with jetcd on one cluster, in alternating rounds.",
    mixinStandardHelpOptions = true)
public final class Main implements Callable<Integer> {
  @Option(
      names = "--endpoints",
      required = true,
      split = ",",
      paramLabel = "HOST:PORT",
      description = "Addresses of a Keelson or etcd cluster.")
  private List<String> endpoints = List.of();

  @Option(
      names = "--rounds",
      defaultValue = "3",
      description = "Number of rounds (default: ${DEFAULT-VALUE}).")
  private int rounds;

  @Option(
      names = "--warmup-calls",
      defaultValue = "60000",
      description = "Operations of warm-up for each benchmark (default: ${DEFAULT-VALUE}).")
  private int warmupCalls;

  @Option(
      names = "--warmup",
      defaultValue = "1",
      description = "Seconds of further warm-up (default: ${DEFAULT-VALUE}).")
  private int warmup;

  @Option(
      names = "--seconds",
      defaultValue = "4",
      description = "Seconds of each measurement (default: ${DEFAULT-VALUE}).")
  private int seconds;

  @Option(
      names = "--only",
      defaultValue = Comparison.ALL,
      paramLabel = "REGEX",
      description = "Benchmarks to run, such as put$ (default: all).")
  private String only = Comparison.ALL;

  @Override
  public Integer call() {
    var comparison =
        new Comparison(
            endpoints,
            warmupCalls,
            Duration.ofSeconds(warmup),
            Duration.ofSeconds(seconds),
            only,
            1);
    System.out.print(Table.of(comparison.rounds(rounds, System.out::println)));
    return 0;
  }

  public static void main(String[] arguments) {
    System.exit(new CommandLine(new Main()).execute(arguments));
  }
}
