package dev.keelson.cli;

import dev.keelson.cli.ctl.Ctl;
import dev.keelson.cli.ctl.Invocation;
import dev.keelson.cli.ctl.Program;
import dev.keelson.cli.ctl.RawArguments;
import dev.keelson.cli.ctl.Terminal;
import dev.keelson.cli.ctl.print.Escaped;
import dev.keelson.cli.distribution.AotCache;
import dev.keelson.cli.pod.PodCommand;
import dev.keelson.cli.pod.ReconcileCommand;
import dev.keelson.cli.up.UpCommand;
import dev.keelson.conformance.ConformanceCommand;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;

/** The entry point of {@code keelson}: runs the named command with the remaining arguments. */
public final class Main {
  private static final KeelsonCommands EXTRA = new KeelsonCommands();

  private Main() {}

  public static void main(String[] args) {
    configureBucketAccess();
    String command = args.length == 0 ? "help" : args[0];
    var rest = Arrays.copyOfRange(args, Math.min(1, args.length), args.length);
    switch (command) {
      case "server" -> leave(MemberCommand.run(List.of(rest)));
      case "etcd" -> leave(MemberCommand.runAsEtcd(List.of(rest)));
      case "pod" ->
          leave(
              PodCommand.run(
                  List.of(rest),
                  MemberCommand::runAsEtcd,
                  line -> client(Program.KEELSON, line, withoutProxy(System.getenv()))));
      case "reconcile" ->
          leave(
              client(Program.KEELSON, List.of(args), withoutProxy(ReconcileCommand.environment())));
      case "up" -> leave(UpCommand.run(List.of(rest), AotCache::makeInBackground));
      case "certificates" -> leave(CertificatesCommand.run(List.of(rest), System.out, System.err));
      case "bench" -> dev.keelson.bench.Main.main(rest);
      case "conformance" -> leave(new CommandLine(new ConformanceCommand()).execute(rest));
      case "version", "--version", "-version" -> System.out.println(Version.text());
      case "help" -> help(List.of(args));
      case "--help", "-help", "-h" -> System.out.print(Usage.text());
      // Runtime.exit would first look up a logger, which takes longer than the command.
      case "etcdutl" ->
          Runtime.getRuntime().halt(client(Program.ETCDUTL, List.of(rest), System.getenv()));
      case "etcdctl" ->
          Runtime.getRuntime().halt(client(Program.ETCDCTL, List.of(rest), System.getenv()));
      default -> Runtime.getRuntime().halt(client(Program.KEELSON, List.of(args), System.getenv()));
    }
  }

  /** A pod's proxy is meant for its backups, and cannot reach the other pods. */
  private static Map<String, String> withoutProxy(Map<String, String> environment) {
    var direct = new HashMap<>(environment);
    direct.put("NO_PROXY", "*");
    return direct;
  }

  /** These apply to the whole JVM, so a member that is embedded in another program leaves them. */
  private static void configureBucketAccess() {
    var properties = System.getProperties();
    // By name, so that the AWS SDK is not loaded unless a bucket is used.
    properties.putIfAbsent(
        "software.amazon.awssdk.http.service.impl", "dev.keelson.server.backup.s3.AwsHttpService");
    // Keeps the connections of parallel downloads open. The default is 5.
    properties.putIfAbsent("http.maxConnections", "32");
    // Allows the password in https_proxy.
    properties.putIfAbsent("jdk.http.auth.tunneling.disabledSchemes", "");
  }

  /** Runs a client command of this name, if there is one, and returns the exit code. */
  public static int client(Program program, List<String> line, Map<String, String> environment) {
    return program != Program.KEELSON || Ctl.isMeant(line.getFirst(), EXTRA)
        ? Ctl.run(
            new Invocation(program, RawArguments.of(line), environment, EXTRA),
            Terminal.ofProcess())
        : unknown(line.getFirst());
  }

  /** Of all commands, or of the client command that is named. */
  private static void help(List<String> line) {
    if (line.size() > 1 && Ctl.isMeant(line.get(1), EXTRA)) {
      Runtime.getRuntime().halt(client(Program.KEELSON, line, System.getenv()));
    }
    System.out.print(Usage.text());
  }

  /** Exits explicitly: a thread that a library left running must not keep the process alive. */
  private static void leave(int exitCode) {
    System.exit(exitCode);
  }

  private static int unknown(String command) {
    String nearest =
        Ctl.suggestion(command, Usage.commands())
            .map(known -> "; did you mean '" + known + "'?")
            .orElse("; see keelson help");
    System.err.println("keelson: unknown command '" + Escaped.line(command) + "'" + nearest);
    return ExitCode.USAGE;
  }
}
