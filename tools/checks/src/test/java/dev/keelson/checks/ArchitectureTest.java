package dev.keelson.checks;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.assignableTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.fields;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.properties.HasName;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.lang.ArchRule;
import java.io.File;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Random;
import java.util.Timer;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.random.RandomGenerator;
import java.util.stream.BaseStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/** Rules about the direction of dependencies and the purity of the core. */
@Tag("full")
@Tag("TM-mono")
@Tag("JV-files")
@Tag("I13")
@Tag("DK-policy")
class ArchitectureTest {
  private static final String BASE = "dev.keelson.";

  /**
   * Exempt from some rules: writes RocksDB's native library to a file, before any store is open.
   */
  private static final DescribedPredicate<JavaClass> UNPACKS_ROCKSDB =
      DescribedPredicate.describe(
          "the one that unpacks RocksDB",
          type -> type.getName().startsWith(BASE + "storage.mvcc.engine.RocksLibrary"));

  /** The first level of the server's packages. Each layer may use only those before it. */
  private static final List<String> SERVER_LAYERS =
      List.of(
          "support",
          "cluster",
          "state",
          "datadir",
          "config",
          "health",
          "replication",
          "lease",
          "maintenance",
          "backup",
          "api",
          "bootstrap",
          "observability",
          "admin");

  /**
   * The classes of the server's root package that layers may use: how a member starts and stops.
   */
  private static final String SERVER_CONTRACT =
      BASE + "server.(StartException|RemovedException|MemberStop|MemberTuning)(\\$.*)?";

  private static final JavaClasses CLASSES =
      new ClassFileImporter()
          .withImportOption(location -> !location.contains("/test-classes/"))
          .withImportOption(location -> !location.contains("-tests.jar"))
          .importPackages("dev.keelson");

  @TestFactory
  Stream<DynamicTest> theHouseKeepsItsShape() {
    return Stream.of(
            purity(),
            determinism(),
            files(),
            threads(),
            ports(),
            directions(),
            serverLayers(),
            handlers(),
            healthPolicy(),
            libraries(),
            optionalLibraries(),
            state())
        .flatMap(List::stream)
        .map(rule -> DynamicTest.dynamicTest(rule.getDescription(), () -> rule.check(CLASSES)));
  }

  /** A rule about a renamed package would check nothing and pass. */
  @TestFactory
  Stream<DynamicTest> everyPackageThatARuleNamesHasClasses() {
    return Stream.of(
            "api",
            "raft",
            "storage",
            "machine.disk",
            "machine.time",
            "member",
            "storage.mvcc",
            "lease",
            "tls",
            "etcd",
            "server",
            "client",
            "client.cache",
            "client.controller",
            "client.grpc",
            "client.recipe",
            "client.shedlock",
            "bench",
            "cli",
            "conformance",
            "embedded",
            "testkit",
            "spring.boot",
            "spring.integration",
            "examples",
            "server.state.apply",
            "server.state.auth",
            "server.api.call",
            "server.api.gateway",
            "server.api.grpc",
            "server.api.port",
            "server.api.service",
            "server.api.http",
            "server.bootstrap",
            "server.health",
            "server.replication.transport")
        .map(
            name ->
                DynamicTest.dynamicTest(
                    name,
                    () ->
                        assertThat(CLASSES.that(resideInAPackage(BASE + name + "..")))
                            .isNotEmpty()));
  }

  private static List<ArchRule> purity() {
    return List.of(
        classes()
            .that(resideInAPackage(BASE + "raft.."))
            .should()
            .onlyDependOnClassesThat(
                resideInAnyPackage(
                    BASE + "raft..",
                    "java.lang",
                    "java.lang.runtime",
                    "java.lang.invoke",
                    "java.util",
                    "java.util.function",
                    "java.util.stream",
                    "org.jspecify.."))
            .because("a whole cluster must run in one thread, from a seed"),
        classes()
            .that(resideInAPackage(BASE + "lease.."))
            .should()
            .onlyDependOnClassesThat(
                resideInAnyPackage(
                    BASE + "lease..",
                    "java.lang",
                    "java.lang.runtime",
                    "java.lang.invoke",
                    "java.util",
                    "java.util.function",
                    "java.util.stream",
                    "org.jspecify.."))
            .because("leases must expire on virtual time too"),
        noClasses()
            .that(resideInAnyPackage(BASE + "raft..", BASE + "lease.."))
            .should()
            .dependOnClassesThat(belongToAnyOf(Thread.class, Random.class, UUID.class, Timer.class))
            .because("java.lang and java.util let these in, determinism does not"),
        noClasses()
            .that(
                resideInAnyPackage(
                        BASE + "api..",
                        BASE + "raft..",
                        BASE + "machine..",
                        BASE + "storage..",
                        BASE + "lease..",
                        BASE + "server..")
                    .and(not(resideInAPackage(BASE + "machine.time.."))))
            .should()
            .callMethod(System.class, "nanoTime")
            .orShould()
            .callMethod(System.class, "currentTimeMillis")
            .orShould()
            .callMethod(Thread.class, "sleep", long.class)
            .because("time is handed in (TM-mono)"));
  }

  /** Packages that compute state from the log: every member must get the same. */
  private static List<ArchRule> determinism() {
    var makesState =
        resideInAnyPackage(
                BASE + "server.state.apply..",
                BASE + "server.state.auth..",
                BASE + "storage.mvcc..")
            .and(not(UNPACKS_ROCKSDB));
    return List.of(
        noClasses()
            .that(makesState)
            .should()
            .dependOnClassesThat(
                assignableTo(RandomGenerator.class)
                    .or(belongToAnyOf(UUID.class, Instant.class, Clock.class)))
            .orShould()
            .callMethod(Math.class, "random")
            .as("state is made without dice and clocks")
            .because("members that apply the same log must come to the same state"),
        noClasses()
            .that(makesState)
            .should()
            .accessTargetWhere(calls(BaseStream.class, "parallel"))
            .orShould()
            .accessTargetWhere(calls(Collection.class, "parallelStream"))
            .orShould()
            .accessTargetWhere(calls(Arrays.class, "parallel.*"))
            .as("state is made in one order")
            .because("members that apply the same log must come to the same state"));
  }

  private static List<ArchRule> files() {
    return List.of(
        noClasses()
            .should()
            .accessTargetWhere(calls(FileChannel.class, "map"))
            .as("no file is mapped into memory")
            .because("a disk that fails would end the process by a signal, not by an exception"),
        noClasses()
            .should()
            .accessTargetWhere(calls(File.class, "deleteOnExit"))
            .as("no file is deleted at the exit")
            .because("what waits for the exit is never let go of, and a kill leaves the file"),
        noClasses()
            .that(
                resideInAnyPackage(
                        BASE + "raft..", BASE + "lease..", BASE + "storage..", BASE + "server..")
                    .and(not(UNPACKS_ROCKSDB))
                    // A Unix socket holds no data.
                    .and(not(HasName.Predicates.nameEndingWith(".support.SocketFiles"))))
            .should()
            .accessTargetWhere(
                calls(Files.class, "(move|copy|delete|create|write|new(Out|Byte|.*Writer)).*"))
            .orShould()
            .accessTargetWhere(calls(File.class, "(renameTo|delete|create|mkdir).*"))
            .as("a member changes files through the disk alone")
            .because("there a rename is atomic and durable, and the simulator can break it"));
  }

  private static List<ArchRule> ports() {
    return List.of(
        noClasses()
            .that(resideInAnyPackage(BASE + "cli..", BASE + "embedded.."))
            .should()
            .callConstructor(ServerSocket.class, int.class)
            .orShould()
            .callConstructor(ServerSocket.class, int.class, int.class)
            .orShould()
            .callConstructor(ServerSocket.class, int.class, int.class, InetAddress.class)
            .because("another process can take a free port unless ReservedPort holds it"));
  }

  private static List<ArchRule> threads() {
    DescribedPredicate<JavaAccess<?>> lacksExecutor =
        DescribedPredicate.describe(
            "without an executor",
            access -> !access.getTarget().getFullName().endsWith(".Executor)"));
    DescribedPredicate<JavaAccess<?>> ofThreadPool =
        DescribedPredicate.describe(
            "of ThreadPool",
            access -> access.getTargetOwner().isAssignableTo(BASE + "machine.work.ThreadPool"));
    var starts =
        calls(Thread.class, "start|startVirtualThread")
            .or(calls(Thread.Builder.class, "start"))
            .or(calls(Executors.class, "new.*"))
            .or(calls(ThreadPoolExecutor.class, "<init>").and(not(ofThreadPool)))
            .or(calls(ForkJoinPool.class, ".*"))
            .or(calls(Timer.class, "<init>"))
            .or(calls(CompletionStage.class, ".*Async|delayedExecutor").and(lacksExecutor))
            .or(calls(BaseStream.class, "parallel"))
            .or(calls(Collection.class, "parallelStream"))
            .or(calls(Arrays.class, "parallel.*"));
    return List.of(
        noClasses()
            .that(
                resideInAnyPackage(
                    BASE + "machine.work..",
                    BASE + "machine.disk..",
                    BASE + "storage..",
                    BASE + "tls..",
                    BASE + "server..",
                    BASE + "cli",
                    BASE + "cli.pod..",
                    BASE + "cli.service.."))
            .should()
            // The TLS module does not know ThreadPool, so CallerLookups handles the error itself.
            .accessTargetWhere(starts.and(not(from("ThreadPool"))).and(not(from("CallerLookups"))))
            .as("a member starts threads only through ThreadPool")
            .because("elsewhere, a lack of threads is an Error, or leaves a task queued"));
  }

  private static DescribedPredicate<JavaAccess<?>> calls(Class<?> owner, String methods) {
    return DescribedPredicate.describe(
        owner.getSimpleName() + "." + methods,
        access ->
            access.getTargetOwner().isAssignableTo(owner)
                && access.getTarget().getName().matches(methods));
  }

  private static List<ArchRule> directions() {
    return List.of(
        knowsOnly("api", "api"),
        knowsOnly("raft", "raft"),
        knowsOnly("machine.disk", "machine.disk"),
        knowsOnly("machine.limits", "machine.limits"),
        knowsOnly("machine.net", "machine.net"),
        knowsOnly("machine.time", "machine.time"),
        knowsOnly("machine.work", "machine.work"),
        knowsOnly("machine.testing", "machine", "raft"),
        knowsOnly("member", "member", "machine", "testing"),
        knowsOnly("storage", "storage", "machine", "raft"),
        knowsOnly("lease", "lease"),
        knowsOnly("tls", "tls"),
        knowsOnly("etcd", "etcd", "api"),
        knowsOnly("server", "server", "api", "raft", "machine", "storage", "lease", "tls", "etcd"),
        knowsOnly("client", "client", "api", "tls"),
        knowsOnly("bench", "bench", "api", "tls"),
        knowsOnly("conformance", "conformance", "api", "tls"),
        knowsOnly(
            "cli",
            "cli",
            "server",
            "client",
            "bench",
            "conformance",
            "api",
            "raft",
            "machine",
            "storage",
            "tls",
            "etcd"),
        noClasses()
            .that(resideInAPackage(BASE + "cli.."))
            .should()
            .dependOnClassesThat(
                resideInAnyPackage(BASE + "server.bootstrap..", BASE + "server.replication.."))
            .as("commands use neither startup nor replication")
            .because("server.admin offers what they may do with a member's data"),
        knowsOnly("faults", "faults"),
        knowsOnly(
            "embedded", "embedded", "faults", "server", "api", "raft", "machine", "storage", "tls"),
        knowsOnly("testkit", "testkit", "embedded", "faults", "client"),
        knowsOnly("spring.boot", "spring", "client", "api", "embedded", "testcontainers"),
        knowsOnly("spring.cloud", "spring.cloud", "client"),
        knowsOnly("spring.integration", "spring.integration", "client"),
        knowsOnly("examples", "examples", "embedded", "client", "machine", "tls"),
        noClasses()
            .that(resideInAPackage(BASE + "client"))
            .should()
            .dependOnClassesThat(
                resideInAPackage(BASE + "client..").and(not(resideInAPackage(BASE + "client"))))
            .as("the client knows nothing of what is built on it")
            .because("caches and recipes are made of what users have too"));
  }

  private static List<ArchRule> serverLayers() {
    var rules = new ArrayList<ArchRule>();
    DescribedPredicate<JavaClass> allowed =
        not(resideInAPackage(BASE + "server.."))
            .or(HasName.Predicates.nameMatching(SERVER_CONTRACT))
            .forSubtype();
    for (String layer : SERVER_LAYERS) {
      var inLayer = resideInAPackage(BASE + "server." + layer + "..");
      allowed = allowed.or(inLayer);
      if (layer.equals("admin")) {
        allowed = allowed.or(HasName.Predicates.name(BASE + "server.Machine"));
      }
      rules.add(
          classes()
              .that(inLayer)
              .should()
              .onlyDependOnClassesThat(allowed)
              .as("server." + layer + " uses only lower layers")
              .because("each layer must be understood without those above it"));
    }
    rules.add(
        classes()
            .that(resideInAPackage(BASE + "server.*.."))
            .should()
            .resideInAnyPackage(
                SERVER_LAYERS.stream()
                    .map(layer -> BASE + "server." + layer + "..")
                    .toArray(String[]::new))
            .as("every package of the server belongs to a layer"));
    rules.add(
        slices()
            .matching(BASE + "server.(*).(*)..")
            .should()
            .beFreeOfCycles()
            .as("packages of the server form no cycle")
            .because("each must be understood without the others"));
    return rules;
  }

  private static ArchRule knowsOnly(String module, String... known) {
    var allowed = Stream.of(known).map(name -> BASE + name + "..").toArray(String[]::new);
    return classes()
        .that(resideInAPackage(BASE + module + ".."))
        .should()
        .onlyDependOnClassesThat(
            resideInAnyPackage(allowed).or(not(resideInAPackage("dev.keelson.."))))
        .as(module + " knows only " + String.join(", ", known))
        .because("dependencies point one way");
  }

  private static List<ArchRule> libraries() {
    return List.of(
        noClasses()
            .that(resideInAnyPackage(BASE + "client..", BASE + "cli.."))
            .should()
            .callMethod(System.class, "getLogger", String.class)
            .because("EscapingLogger keeps stored text from controlling a terminal"),
        noClasses()
            .that(not(resideInAPackage(BASE + "storage..")))
            .should()
            .dependOnClassesThat(resideInAPackage("org.rocksdb.."))
            .as("RocksDB stays behind the store")
            .because("the simulator runs on another engine"),
        noClasses()
            .that(
                not(
                    resideInAnyPackage(
                        BASE + "server.replication.transport..",
                        BASE + "server.api.http..",
                        BASE + "server.api.port..",
                        BASE + "server.api.grpc..",
                        BASE + "server.api.gateway..",
                        BASE + "server.api.call..",
                        BASE + "server.bootstrap.discovery..",
                        BASE + "tls",
                        BASE + "client",
                        BASE + "bench..",
                        BASE + "conformance..")))
            .should()
            .dependOnClassesThat(resideInAPackage("io.netty.."))
            .as("Netty stays at the edges")
            .because("what decides must run without sockets"),
        noClasses()
            .that(
                not(
                    resideInAnyPackage(
                        BASE + "api..",
                        BASE + "server.api.port..",
                        BASE + "server.api.grpc..",
                        BASE + "server.api.gateway..",
                        BASE + "server.api.service..",
                        BASE + "server.api.inspect..",
                        BASE + "server.api.audit..",
                        BASE + "server.api.call..",
                        BASE + "server.observability.tracing..",
                        BASE + "server.bootstrap.discovery..",
                        BASE + "client",
                        BASE + "client.grpc..",
                        BASE + "client.socket..",
                        BASE + "bench..",
                        BASE + "conformance..",
                        BASE + "chaos.workload..",
                        BASE + "chaos.simulated..",
                        BASE + "simulation..",
                        BASE + "cli..")))
            .should()
            .dependOnClassesThat(resideInAPackage("io.grpc.."))
            .as("gRPC stays at the edges")
            .because("the transport under the handlers can then be exchanged"));
  }

  private static List<ArchRule> optionalLibraries() {
    return List.of(
        noClasses()
            .that(not(resideInAnyPackage(BASE + "client.shedlock..", BASE + "spring.boot")))
            .should()
            .dependOnClassesThat(resideInAPackage("net.javacrumbs.."))
            .as("ShedLock stays in its adapter")
            .because("its classes are optional"),
        noClasses()
            .that(not(resideInAPackage(BASE + "server.backup.s3..")))
            .should()
            .dependOnClassesThat(resideInAPackage("software.amazon.."))
            .as("the AWS SDK stays in a package of its own")
            .because("its classes are optional, and cost nothing without a bucket"),
        noClasses()
            .that(
                not(
                    resideInAnyPackage(
                        BASE + "server.observability.tracing..", BASE + "client.observe..")))
            .should()
            .dependOnClassesThat(resideInAPackage("io.opentelemetry.."))
            .as("OpenTelemetry stays in packages of its own")
            .because("its classes are optional, and cost nothing while tracing is off"));
  }

  private static List<ArchRule> state() {
    return List.of(
        fields()
            .that()
            .areStatic()
            .and()
            .areDeclaredInClassesThat(
                resideInAnyPackage(
                    BASE + "raft..",
                    BASE + "storage..",
                    BASE + "etcd..",
                    BASE + "server..",
                    BASE + "client..",
                    BASE + "cli..",
                    BASE + "bench..",
                    BASE + "conformance..",
                    BASE + "embedded..",
                    BASE + "testkit..",
                    BASE + "examples.."))
            .should()
            .beFinal()
            .because("there is no static mutable state"));
  }

  private static List<ArchRule> healthPolicy() {
    var monitor = HasName.Predicates.name(BASE + "server.health.HealthMonitor");
    var others = noClasses().that(resideInAPackage(BASE + "server..").and(not(monitor)));
    return List.of(
        others
            .should()
            .accessTargetWhere(
                accesses("server.*", "suspendReplication")
                    .or(accesses("raft.Input.(StepDown|PreferSuccessors)", "<init>"))
                    .or(
                        accesses("raft.Input.TransferLeadership", "<init>")
                            .and(not(from("ReplicaInbox"))))
                    .or(
                        accesses("server.*ReplicaInbox", "transferLeadership")
                            .and(not(from("MemberRuntime")))))
            .as("only the health monitor suspends replication or changes the leader")
            .because("MemberRuntime passes on only the operator's move-leader (DK-policy)"),
        noClasses()
            .that(resideInAPackage(BASE + "server.."))
            .should()
            .accessTargetWhere(
                accesses("storage.*EngineException", "isDamage|isReadError")
                    .and(not(from("StorageError"))))
            .as("one function classifies storage errors"),
        noClasses()
            .that()
            .haveNameMatching(".*server.health.(HealthPolicy|Shedding|Space|Leadership|Peers)")
            .should()
            .dependOnClassesThat()
            .haveNameMatching(
                "(.*\\.(machine|slf4j|concurrent)\\..*|.*\\.(MemberHealth|PeerReports))")
            .as("the health policy is a pure function"));
  }

  private static DescribedPredicate<JavaAccess<?>> accesses(String owners, String members) {
    return DescribedPredicate.describe(
        owners + "." + members,
        access ->
            access.getTargetOwner().getName().matches(BASE + owners)
                && access.getTarget().getName().matches(members));
  }

  private static DescribedPredicate<JavaAccess<?>> from(String origin) {
    return DescribedPredicate.describe(
        "from " + origin, access -> access.getOriginOwner().getSimpleName().equals(origin));
  }

  private static List<ArchRule> handlers() {
    var handlers =
        noClasses()
            .that()
            .resideInAnyPackage(BASE + "server.api.service..", BASE + "server.api.inspect..");
    return List.of(
        handlers
            .should()
            .dependOnClassesThat()
            .haveNameMatching(
                ".*\\.(MemoryReservation|ClientAccount|CallMemory"
                    + "|CallReadMemory|MemoryWaiters|CallExecutor)(\\$.*)?")
            .because("only the scope of a call charges and releases its memory"));
  }
}
