package dev.keelson.benchextra.results;

import static dev.keelson.bench.suite.Store.quoted;

import dev.keelson.bench.suite.Store;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import picocli.CommandLine.Option;

/** The programs that are measured. */
final class Subjects {
  static final String ETCD = "etcd";

  /** Go resolves the query {@code v3.7} to the newest release of that series. */
  private static final String BUILD_ETCD =
      """
      set -e; mkdir -p .keelson/etcd; cd .keelson/etcd; rm -f go.mod go.sum; go mod init etcd
      go get go.etcd.io/etcd/server/v3@v3.7 go.etcd.io/etcd/etcdctl/v3@v3.7
      go get go.etcd.io/etcd/etcdutl/v3@v3.7
      export CGO_ENABLED=0 GOFLAGS=-mod=mod
      go build -o bin/etcdctl go.etcd.io/etcd/etcdctl/v3
      go build -o bin/etcdutl go.etcd.io/etcd/etcdutl/v3
      go build -o bin/etcd go.etcd.io/etcd/server/v3
      """;

  @Option(
      names = "--etcd",
      paramLabel = "DIR",
      description =
          "Directory with etcd, etcdctl and etcdutl (default: build the newest 3.7 with Go, once,"
              + " in .keelson/etcd).")
  private Optional<Path> etcd = Optional.empty();

  @Option(
      names = "--native",
      paramLabel = "PROGRAM",
      description = "The native program (default: that of ./dev package --native).")
  private Optional<Path> nativeProgram = Optional.empty();

  private final List<Store> stores = new ArrayList<>();
  private final Map<String, String> builds = new LinkedHashMap<>();

  /** Finds the three stores. Both Keelson programs must have the code of the source tree. */
  Run.Origin find(Shell shell, String machine, PrintWriter log)
      throws IOException, InterruptedException {
    String launcher =
        "KEELSON_JAVA_HOME=%s %s"
            .formatted(
                quoted(System.getProperty("java.home")),
                quoted(shell.root().resolve("cli/target/dist/bin/keelson").toString()));
    String commit = add(Store.keelson(launcher + " server"), shell.output(launcher + " version"));
    new Versions(shell).requireCurrent(commit);
    Path program =
        (nativeProgram.isPresent() ? nativeProgram : packaged(shell.root()))
            .orElseThrow(
                () ->
                    new IOException("cannot find the native program; run ./dev package --native"));
    nativeProgram = Optional.of(program.toAbsolutePath());
    String version = shell.output(quoted(program.toAbsolutePath().toString()) + " version");
    if (version.contains("(quick build)")) {
      throw new IOException("the native program is not optimized; build it without --quick");
    }
    String built = add(Store.nativeKeelson(program), version);
    new Versions(shell).requireSameCode("the native program", built, commit);
    return new Run.Origin(commit, findEtcd(shell, log), builds, machine);
  }

  /** Returns its version. */
  private String findEtcd(Shell shell, PrintWriter log) throws IOException, InterruptedException {
    if (etcd.isEmpty()) {
      etcd = Optional.of(shell.root().resolve(".keelson/etcd/bin"));
      if (Files.notExists(etcd.get().resolve(ETCD))) {
        log.println("Building the newest etcd 3.7 with Go. To use a release instead, pass --etcd.");
        shell.output(BUILD_ETCD);
      }
    }
    String etcdVersion = lastWord(shell.output(etcd(ETCD) + " --version"));
    for (String tool : List.of("etcdctl", "etcdutl")) {
      String version = lastWord(shell.output(etcd(tool) + " version"));
      if (!version.equals(etcdVersion)) {
        throw new IOException(
            "cannot mix etcd versions: etcd is %s, but %s is %s"
                .formatted(etcdVersion, tool, version));
      }
    }
    stores.addFirst(new Store(ETCD, etcd(ETCD)));
    return etcdVersion;
  }

  private static Optional<Path> packaged(Path root) throws IOException {
    Path packages = root.resolve("target/package");
    if (Files.notExists(packages)) {
      return Optional.empty();
    }
    try (var files = Files.list(packages)) {
      return files
          .filter(home -> home.getFileName().toString().contains("-native-"))
          .map(home -> home.resolve("bin/keelson"))
          .filter(Files::isExecutable)
          .findFirst();
    }
  }

  private String add(Store store, String version) throws IOException {
    stores.addFirst(store);
    builds.put(
        store.name(),
        version
            .lines()
            .filter(line -> !line.startsWith("etcd API"))
            .collect(Collectors.joining(", ")));
    return Versions.commit(version);
  }

  private static String lastWord(String output) {
    return output.lines().findFirst().orElse("").replaceFirst(".* ", "");
  }

  /** One of etcd's programs, as a shell command. */
  String etcd(String program) {
    return quoted(etcd.orElseThrow().toAbsolutePath().resolve(program).toString());
  }

  Oracles oracles(Shell shell) {
    return new Oracles(shell, etcd(ETCD), quoted(nativeProgram.orElseThrow().toString()));
  }

  /** etcd is the first one, and Keelson on the JVM the last one. */
  List<Store> stores() {
    return List.copyOf(stores);
  }
}
