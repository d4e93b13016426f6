package dev.keelson.system.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.Empty;
import dev.keelson.member.testing.ClusterLayout;
import dev.keelson.member.testing.External;
import dev.keelson.member.testing.MemberProcess;
import dev.keelson.member.testing.ProcessCluster;
import dev.keelson.member.testing.Program;
import dev.keelson.member.testing.TestProcess;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ServerCalls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Uses the features whose other tests run inside a JVM, because missing metadata fails only in the
 * native program.
 */
@Tag("extended")
class NativeProgramTest {
  private static final String FINGERPRINTS =
      "(?s).*(Missing\\w+RegistrationError|UnsupportedFeatureError|NoSuch(Method|Field)"
          + "|NoClassDefFound|ClassNotFound|UnsatisfiedLink|WARNING:|FATAL:).*";

  @TempDir private Path scratch;

  @BeforeAll
  static void needsNativeProgram() {
    assumeTrue(Program.Keelson.nativeProgram().isPresent(), "needs NATIVE_PROGRAM");
  }

  /** Runs a script with the native program on its PATH, and returns the output. */
  private String bash(List<String> endpoints, String script) {
    Path bin = Program.Keelson.nativeProgram().orElseThrow().getParent();
    var variables =
        Map.of(
            "PATH",
            bin + ":" + System.getenv("PATH"),
            "AT",
            String.join(",", endpoints),
            "ETCDCTL_ENDPOINTS",
            String.join(",", endpoints),
            "ETCDCTL_COMMAND_TIMEOUT",
            "120s");
    String retry = "retry() { for _ in {1..600}; do \"$@\" && return; sleep .2; done; false; }\n";
    var command = List.of("bash", "-euo", "pipefail", "-c", retry + script);
    try (var shell =
        new TestProcess(command, variables, scratch, scratch.resolve(System.nanoTime() + ".log"))) {
      shell.start();
      assertThat(shell.awaitExit()).as(shell.logText()).isZero();
      assertThat(shell.logText()).doesNotMatch(FINGERPRINTS);
      return shell.logText();
    }
  }

  private String onCluster(int size, String script, String... flags) {
    var output = new StringBuilder();
    Clusters.patient(
        size,
        cluster -> {
          output.append(bash(cluster.endpoints().reversed(), script));
          assertCleanLogs(cluster);
        },
        flags);
    return output.toString();
  }

  private static void assertCleanLogs(ProcessCluster cluster) {
    for (MemberProcess member : cluster.members()) {
      assertThat(member.logText()).doesNotMatch(FINGERPRINTS).doesNotContain(" ERROR ");
    }
  }

  @Test
  void conformanceCasesPassOnThreeMembers() {
    assertThat(onCluster(3, "keelson conformance --own-store --endpoints=$AT", "--bcrypt-cost=4"))
        .containsPattern("[1-9]\\d\\d passed");
  }

  @Test
  void nativeAndJvmMembersReplaceEachOtherUnderLoad() {
    List<Program> programs = List.of(Programs.underTest(), Program.Keelson.onJvm());
    Clusters.prepared(
        3,
        cluster -> {
          cluster.member(0).become(programs.get(1));
          cluster.startAll();
          var writers = Writers.start(cluster.endpoints(), 8, "mixed");
          try (writers) {
            for (int index = 0; index < 3; index++) {
              MemberProcess member = cluster.member(index);
              writers.awaitMore(200);
              member.kill();
              // Enough for a snapshot, which the other program must then read.
              writers.awaitMore(3_000);
              member.become(programs.get(index % 2));
              member.start();
              member.awaitServing();
            }
          }
          StoreCheck.hashesAgree(cluster);
          StoreCheck.everyAckIsThere(cluster.member(0).endpoint(), writers.acks());
        },
        "--snapshot-count=500",
        "--snapshot-catchup-entries=100");
  }

  /** Members reject frames with a wrong CRC-32C, which the native program computes in C. */
  @Test
  void checksumsOfAllLengthsEqualThoseOfTheJvm() {
    Clusters.prepared(
        2,
        cluster -> {
          cluster.member(0).become(Program.Keelson.onJvm());
          cluster.startAll();
          bash(
              cluster.endpoints(),
              """
              for size in {1400..3200..29} 10240 1400000; do
                head -c $size /dev/urandom | keelson put k$size
              done
              """);
          StoreCheck.hashesAgree(cluster);
          cluster.members().forEach(it -> assertThat(it.logText()).doesNotContain("checksum"));
        });
  }

  /** With the JDK's default of 30 s, ten moves would exceed the timeout. */
  @Test
  @Timeout(value = 2, unit = TimeUnit.MINUTES)
  void dnsCacheSettingsApplyAtRunTime() throws IOException {
    try (var layout = ClusterLayout.of(2, List.of())) {
      var own = layout.members().getFirst();
      followMovingPeer(
          "http://" + own.endpoint(), own.peerUrl(), layout.members().getLast().peerPort());
    }
  }

  private void followMovingPeer(String client, String peer, int port) throws IOException {
    Path hosts = Files.writeString(scratch.resolve("hosts"), "127.0.0.1 localhost moving");
    var command =
        List.of(
            Program.Keelson.nativeProgram().orElseThrow().toString(),
            "server",
            "--listen-client-urls=" + client,
            "--advertise-client-urls=" + client,
            "--listen-peer-urls=" + peer,
            "--initial-advertise-peer-urls=" + peer,
            "--initial-cluster=default=" + peer + ",other=http://moving:" + port);
    String options = "-Dsun.net.inetaddr.ttl=0 -Djdk.net.hosts.file=" + hosts;
    try (var member =
        new TestProcess(
            command,
            Map.of("KEELSON_JAVA_OPTS", options),
            scratch,
            scratch.resolve("member.log"))) {
      member.start();
      for (int last = 2; last < 12; last++) {
        var address = new InetSocketAddress("127.0.0." + last, port);
        try (var listener = ServerSocketChannel.open().bind(address)) {
          Files.writeString(hosts, address.getHostString() + " moving");
          try (var connection = listener.accept()) {
            assertThat(connection.getLocalAddress()).isEqualTo(address);
          }
        }
      }
    }
  }

  @Test
  void argumentsThatLookLikeJvmOptionsBelongToTheCommand() {
    assertThat(
            onCluster(
                1,
                """
                for word in -Xmx1 -Da=b -XX:+PrintGC -XX-premain:a:b; do
                  keelson put -- "$word" "$word" >/dev/null
                  etcdctl get --print-value-only -- "$word"
                done
                """))
        .isEqualTo("-Xmx1\n-Da=b\n-XX:+PrintGC\n-XX-premain:a:b\n");
  }

  @Test
  void snapshotChecksumIsThatOfSha256sum() {
    onCluster(
        1,
"""
for size in 1 5000 1400000; do
  head -c $size /dev/urandom | keelson put k
  keelson snapshot save s.db
  stored=$(tail -c 32 s.db | od -An -v -tx1 | tr -d ' \\n')
  [ "$(head -c -32 s.db | sha256sum)" = "$stored  -" ]
done
""");
  }

  @Test
  void runningMemberWritesPrivateDumps() {
    Clusters.with(
        Programs.after("umask 022; export KEELSON_DUMP_DIR=" + scratch),
        1,
        cluster -> {
          var member = cluster.member(0);
          bash(
              cluster.endpoints(),
              "for name in QUIT USR1 USR2; do kill -$name " + member.pid() + "; done");
          await()
              .atMost(Clusters.PATIENCE)
              .until(() -> member.logText().contains("CPU profile started"));
          bash(cluster.endpoints(), "keelson bench put --endpoints=$AT --warmup=0 --seconds=3");
          // Signals can be delivered in any order.
          await()
              .atMost(Clusters.PATIENCE)
              .untilAsserted(
                  () ->
                      assertThat(member.logText())
                          .contains(
                              "\"keelson-apply\"", "heap dump written", "CPU profile written"));

          assertThat(
                  bash(
                      cluster.endpoints(), "stat -c %a heap-* cpu-*; head -c 12 heap-*; cat cpu-*"))
              .startsWith("600\n600\nJAVA PROFILE")
              .containsPattern("keelson-apply;[A-Z]\\w+_\\w+ \\d+");
        });
  }

  @Test
  void versionNamesTheBuilder() {
    assertThat(bash(List.of(), "keelson version; etcd --version"))
        .startsWith("keelson ")
        .contains("\nnative program built by ", "\netcd Version: 3.");
  }

  @Test
  void historyUsageQuotasAndDiagnosisWork() {
    String script =
        """
        keelson put app/a '{"n": 1}'; keelson put app/a '{"n": 2}'; keelson del app/a
        keelson undo app/ --to=3 --yes
        keelson history app/a; keelson diff app/a; keelson log -w json; keelson tree app/
        keelson du; keelson top --once; keelson status; keelson doctor || [ $? = 1 ]
        keelson quota set app/ --keys=1; ! keelson put app/b 1; keelson quota list
        head -c 1400000 /dev/urandom | keelson put large
        keelson endpoint hashkv; keelson compaction 4 --physical; keelson defrag
        curl -fsS "$AT/metrics" | grep -E '^(jvm_|process_)'
        curl -fsS "$AT/v3/kv/range" -d '{"key": "YXBwL2E="}'
        cat audit.log
        """;
    assertThat(
            onCluster(
                1,
                script,
                "--audit-log=" + scratch.resolve("audit.log"),
                "--audit-log-reads=app/",
                "--log-format=json",
                "--log-level=debug"))
        .contains("process_cpu_seconds_total", "\"value\":\"eyJuIjogMn0=\"", "DeleteRange");
  }

  @Test
  void compactedValuesAreRewrittenAutomatically() {
    String script =
        """
        for _ in {1..8}; do head -c 500000 /dev/urandom | base64 | keelson put key; done
        keelson compaction --physical 9
        rewritten() { curl -fsS "$AT/metrics" | grep 'defrag_duration_seconds_count [1-9]'; }
        retry rewritten
        keelson get key --keys-only
        """;
    assertThat(onCluster(1, script)).contains("defrag_duration_seconds_count 1");
  }

  @Test
  void encryptedBackupsAreVerifiedAndRestored() {
    External.needsProgram("age-keygen");
    String recipient = bash(List.of(), "age-keygen -o key 2>/dev/null; age-keygen -y key").strip();
    String script =
        """
        keelson put k secret
        retry keelson snapshot restore backups --identity=key --revision=2 --data-dir=restored
        keelson snapshot verify backups --identity=key
        keelson snapshot save plain.db; etcdutl snapshot status plain.db -w json
        keelson doctor --data-dir=restored || [ $? = 1 ]
        """;
    assertThat(
            onCluster(
                1,
                script,
                "--backup-dir=" + scratch.resolve("backups"),
                "--backup-encrypt-to=" + recipient))
        .contains("\"revision\":2");
    assertThat(scratch.resolve("restored")).isNotEmptyDirectory();
  }

  @Test
  void jwtTokensAreSignedAndChecked() {
    External.needsProgram("openssl");
    bash(
        List.of(),
        "openssl ecparam -name prime256v1 -genkey -noout | tee key | openssl pkey -pubout >public");
    String script =
        """
        keelson user add root:secret; keelson user grant-role root root; keelson auth enable
        ! keelson put k anonymous
        keelson --user=root:secret put k signed; keelson --user=root:secret get k
        """;
    assertThat(
            onCluster(
                1,
                script,
                "--auth-token=jwt,sign-method=ES256,priv-key=%s/key,pub-key=%s/public"
                    .formatted(scratch, scratch)))
        .endsWith("k\nsigned\n");
  }

  @Test
  void dataDirectoryOfEtcdIsImported() {
    External.needsEtcd();
    Clusters.with(
        Program.Etcd.debian(),
        1,
        cluster -> {
          bash(cluster.endpoints(), "etcdctl put written by-etcd");
          cluster.member(0).stop();
          cluster.member(0).become(Programs.underTest());
          cluster.startAll();
          assertThat(bash(cluster.endpoints(), "etcdctl get written")).contains("by-etcd");
        });
  }

  @Test
  void tracesReachTheCollector() throws IOException {
    var received = new CopyOnWriteArrayList<String>();
    String service = "opentelemetry.proto.collector.trace.v1.TraceService";
    var unparsed = ProtoUtils.marshaller(Empty.getDefaultInstance());
    var export =
        ServerServiceDefinition.builder(service)
            .addMethod(
                MethodDescriptor.newBuilder(unparsed, unparsed)
                    .setType(MethodDescriptor.MethodType.UNARY)
                    .setFullMethodName(service + "/Export")
                    .build(),
                ServerCalls.asyncUnaryCall(
                    (request, response) -> {
                      received.add(request.toByteString().toString(StandardCharsets.ISO_8859_1));
                      response.onNext(Empty.getDefaultInstance());
                      response.onCompleted();
                    }));
    var collector =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(export.build())
            .build()
            .start();
    try {
      Clusters.with(
          1,
          cluster -> {
            bash(cluster.endpoints(), "keelson put traced 1");
            await()
                .atMost(Clusters.PATIENCE)
                .until(() -> received.toString().contains("etcdserverpb.KV/Put"));
            assertCleanLogs(cluster);
          },
          "--enable-distributed-tracing",
          "--distributed-tracing-address=127.0.0.1:" + collector.getPort(),
          "--distributed-tracing-sampling-rate=1000000");
    } finally {
      collector.shutdownNow();
    }
  }

  @Test
  void loadGeneratorRuns() {
    assertThat(
            onCluster(
                1,
                """
                keelson bench --help; keelson bench suite --help
                keelson bench put --endpoints=$AT --clients=4 --conns=2 --warmup=0 --seconds=1
                """))
        .contains("p99");
  }

  @Test
  void memberWithJvmOnlyOptionsServesAndReportsThem() {
    Clusters.with(
        Programs.after(
            "export _JAVA_OPTIONS='-XX:+UseG1GC -Xmn1g -XX:TLABSize=1m -Xlog:gc"
                + " -javaagent:a.jar'"),
        1,
        cluster ->
            assertThat(cluster.member(0).logText())
                .contains(
                    "the JVM option -XX:UseG1GC; ignored",
                    "the JVM option -javaagent:a.jar; ignored"));
  }

  /** Commands use the JDK's TLS, which changes even in patch releases. */
  @ParameterizedTest
  @ValueSource(strings = {"TLS1.2", "TLS1.3"})
  void commandsConnectWithMutualTls(String version) {
    try (var layout = ClusterLayout.of(1, List.of())) {
      var member = layout.members().getFirst();
      String script =
          """
          keelson certificates . m=127.0.0.1
          keelson server --data-dir=d --{listen,advertise}-client-urls=$AT --tls-max-version=%s \\
            --{listen,initial-advertise}-peer-urls=%s --initial-cluster=default=%<s \\
            --cert-file=m.crt --key-file=m.key --trusted-ca-file=ca.crt 2>member.log &
          trap 'kill $!; wait' EXIT
          retry grep -q 'elected leader' member.log
          keelson put k v --cacert=ca.crt --cert=root.crt --key=root.key
          """
              .formatted(version, member.peerUrl());

      assertThat(bash(List.of("https://" + member.endpoint()), script)).endsWith("OK\n");
    }
  }
}
