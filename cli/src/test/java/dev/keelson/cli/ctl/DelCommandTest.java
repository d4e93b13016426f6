package dev.keelson.cli.ctl;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.api.etcdserverpb.DeleteRangeRequest;
import dev.keelson.api.etcdserverpb.DeleteRangeResponse;
import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.TxnRequest;
import dev.keelson.api.etcdserverpb.TxnResponse;
import dev.keelson.embedded.EmbeddedCluster;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The {@code undo} that {@code del} offers on a terminal. */
@Tag("full")
class DelCommandTest {
  private static TestMember member;
  private static Pasted shell;

  @BeforeAll
  static void start(@TempDir Path directory) {
    var builder = EmbeddedCluster.builder().flag("election-timeout", "30000");
    member = new TestMember(builder.flag("bcrypt-cost", "4").start(), "");
    var environment = member.environment();
    new Pasted(directory, environment, "")
        .succeed(
            """
            set -e
            keelson user add root:pw; keelson user grant-role root root
            keelson user add app:pw; keelson role add app; keelson user grant-role app app
            keelson role grant-permission app readwrite /t/ --prefix
            keelson role grant-permission app readwrite /range/a /range/c
            keelson role grant-permission app write /unreadable/ --prefix
            keelson auth enable
            """);
    shell = Pasted.typing(directory, environment).withPassword("pw");
  }

  @AfterAll
  static void stop() {
    member.close();
  }

  private static String del(String line, String endpoint) throws CtlException {
    var command = new DelCommand(_ -> true);
    var flags = new ArrayList<>(command.flags());
    flags.addAll(GlobalFlags.ALL);
    String timeouts = " --command-timeout=2m --dial-timeout=2m";
    var words = List.of((line + " --range --endpoints=" + endpoint + timeouts).split(" "));
    var arguments = Arguments.parse(words, flags);
    var said = new ByteArrayOutputStream();
    var call = Run.call(Program.KEELSON, words, Map.of());
    var settings = Settings.read(arguments, Map.of());
    try (var terminal =
            new Terminal(InputStream.nullInputStream(), said, new PrintStream(said, true, UTF_8));
        var session = new Session(call, settings, terminal, FollowUp.of(arguments))) {
      assertThat(command.run(arguments, session)).isZero();
    }
    return said.toString(UTF_8);
  }

  @ParameterizedTest
  @ValueSource(strings = {"/t/ --prefix", "/t/a /t/c", "/t/a /t0", "/t/b /t/bb"})
  void restrictedUserCanRunTheOfferedUndo(String range) throws CtlException {
    shell.type("put /t/b v --user=app");

    String said = del(range + " --user=app:pw", member.endpoint());

    shell.succeed(Pasted.offered(said, "undo") + " --yes");
    assertThat(shell.type("get /t/b --user=app")).isEqualTo("/t/b\nv\n");
  }

  @ParameterizedTest
  @ValueSource(strings = {"/range/a /range/c", "/unreadable/ --prefix"})
  void undoIsNotOfferedToAUserWhoMayNotReadThePrefix(String range) throws CtlException {
    shell.type("put " + range.split(" ", 2)[0] + " v --user=app");

    assertThat(del(range + " --user=app:pw", member.endpoint())).isEqualTo("1\n");
  }

  @Test
  void undoIsNotOfferedForEtcd() throws CtlException, IOException {
    var etcd =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(new WithoutExtensions())
            .build()
            .start();
    try {
      assertThat(del("/t/ --prefix", "127.0.0.1:" + etcd.getPort())).isEqualTo("1\n");
    } finally {
      etcd.shutdownNow();
    }
  }

  private static final class WithoutExtensions extends KVGrpc.KVImplBase {
    @Override
    public void deleteRange(DeleteRangeRequest request, StreamObserver<DeleteRangeResponse> out) {
      out.onNext(DeleteRangeResponse.newBuilder().setDeleted(1).build());
      out.onCompleted();
    }

    @Override
    public void txn(TxnRequest request, StreamObserver<TxnResponse> out) {
      out.onNext(TxnResponse.getDefaultInstance());
      out.onCompleted();
    }
  }
}
