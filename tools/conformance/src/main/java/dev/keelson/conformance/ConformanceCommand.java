package dev.keelson.conformance;

import dev.keelson.tls.TlsException;
import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code keelson conformance}: runs the cases against any endpoint of the etcd v3 API. */
@Command(
    name = "conformance",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = "Check that a running cluster conforms to the etcd v3 API.")
public final class ConformanceCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--endpoints",
      split = ",",
      paramLabel = "[https://]HOST:PORT",
      description =
          "client endpoints of one cluster; most cases use the first (default: 127.0.0.1:2379)")
  private List<String> endpoints = List.of("127.0.0.1:2379");

  @Option(
      names = "--own-store",
      description =
          "also run the cases that DELETE ALL KEYS and compact; use only on a test cluster")
  private boolean ownStore;

  @Option(
      names = "--cases",
      split = ",",
      paramLabel = "ID",
      description = "run only these cases; a number selects all parts of that case")
  private List<String> only = List.of();

  @Option(
      names = "--list",
      description = "list the cases and their requirements without running them")
  private boolean list;

  @Mixin private TlsOptions tls = new TlsOptions();

  @Override
  public Integer call() {
    PrintWriter out = spec.commandLine().getOut();
    List<Case> chosen = Catalogue.all().stream().filter(this::isChosen).toList();
    if (list) {
      chosen.forEach(one -> out.printf("%-10s  %s  %s%n", one.id(), one.title(), one.tags()));
      return 0;
    }
    Environment environment = environment();
    String run = Long.toString(ThreadLocalRandom.current().nextLong(1L << 40), 36);
    var report = new Report(out);
    try (var runner = new ConformanceRunner(environment, run)) {
      chosen.forEach(one -> report.add(one, runner.run(one)));
    }
    report.close();
    return report.successful() ? 0 : 1;
  }

  private Environment environment() {
    Environment plain = ownStore ? Environment.own(endpoints) : Environment.shared(endpoints);
    try {
      return tls.context(endpoints).map(plain::over).orElse(plain);
    } catch (TlsException e) {
      throw new ParameterException(spec.commandLine(), String.valueOf(e.getMessage()), e);
    }
  }

  private boolean isChosen(Case one) {
    return only.isEmpty()
        || only.stream()
            .map(id -> id.toLowerCase(Locale.ROOT))
            .anyMatch(
                id ->
                    one.id().toLowerCase(Locale.ROOT).equals(id)
                        || one.id().toLowerCase(Locale.ROOT).startsWith(id + "-"));
  }
}
