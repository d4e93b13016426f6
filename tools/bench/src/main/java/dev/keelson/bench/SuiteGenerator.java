package dev.keelson.bench;

import dev.keelson.bench.suite.Generator;
import dev.keelson.bench.suite.Measurement;
import dev.keelson.bench.suite.SuiteException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.ExitCode;

/** Runs the loads of a suite in this process, whose code is compiled after the first of them. */
public final class SuiteGenerator implements Generator {
  @Override
  public Measurement run(List<String> arguments) throws SuiteException {
    var reports = new ArrayList<LoadReport>();
    var command =
        new BenchCommand(
            (plan, _) -> {
              reports.add(LoadRun.run(plan, _ -> {}));
              return ExitCode.OK;
            });
    var errors = new StringWriter();
    Main.commandLine(command)
        .setOverwrittenOptionsAllowed(true)
        .setErr(new PrintWriter(errors))
        .execute(arguments.toArray(String[]::new));
    if (reports.isEmpty()) {
      throw new SuiteException(errors.toString().strip().replaceFirst("^keelson bench: ", ""));
    }
    return measurement(reports.getFirst());
  }

  private static Measurement measurement(LoadReport report) throws SuiteException {
    var all = report.all();
    if (all.count() == 0) {
      throw new SuiteException("no request succeeded: " + report.errors());
    }
    return new Measurement(
        report.operationsPerSecond(),
        all.p50Micros(),
        all.p99Micros(),
        all.p999Micros(),
        report.servers().isEmpty() ? Double.NaN : report.perOperation(report.serverCpuMicros()),
        report.servers().isEmpty() ? Double.NaN : ReportJson.mib(report.serverResidentBytes()),
        report.othersCpuShare(),
        report.errorCount(),
        report.startedAt(),
        report.course(),
        ReportJson.of(report));
  }
}
