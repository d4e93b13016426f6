package dev.keelson.server.api.inspect;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.keelson.api.authpb.Permission;
import dev.keelson.api.inspect.ChangesRequest;
import dev.keelson.api.inspect.ChildrenRequest;
import dev.keelson.api.inspect.InspectGrpc;
import dev.keelson.api.inspect.Origin;
import dev.keelson.api.inspect.RevisionRequest;
import dev.keelson.api.inspect.SearchRequest;
import dev.keelson.api.inspect.ValueRequest;
import dev.keelson.api.inspect.ValueRequest.Rendering;
import dev.keelson.api.inspect.VersionsRequest;
import dev.keelson.api.status.EtcdError;
import dev.keelson.server.SignedIn;
import dev.keelson.server.StartException;
import dev.keelson.server.TestClient;
import dev.keelson.server.TestCluster;
import io.grpc.Channel;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Inspect on a member that has authentication enabled and has lost its majority. */
@Tag("full")
class InspectScenarioTest {
  private static final String SECRET_KEY = "/registry/secrets/shop/db";
  private static final String SECRET =
      "{\"apiVersion\":\"v1\",\"kind\":\"Secret\",\"data\":{\"password\":\"hunter2\"}}";

  private static TestCluster cluster;
  private static TestClient client;
  private static Channel root;
  private static Channel alice;
  private static long written;
  private static int port;

  @BeforeAll
  static void start(@TempDir Path directory) throws StartException {
    cluster = new TestCluster(directory, 2, "--ui-mask=/vault/", "--bcrypt-cost=4").startAll();
    int leader = cluster.awaitLeader();
    client = cluster.client(leader);
    client.put(SECRET_KEY, SECRET);
    client.put("/vault/token", "hunter2");
    written = client.put("/app/open", "{\"word\":\"hunter2\"}");
    var admin = SignedIn.switchOn(client.channel());
    admin.addUserWithRole("alice");
    admin = SignedIn.as(client.channel(), "root");
    admin.grant("alice", Permission.Type.READ, "/app/open");
    root = SignedIn.as(client.channel(), "root").channel();
    alice = SignedIn.as(client.channel(), "alice").channel();
    var latest = ChangesRequest.newBuilder().setLinearizable(true).build();
    assertThat(as(root).changes(latest).getHeader().getRevision()).isEqualTo(written);
    port = cluster.clientPort(leader);
    cluster.stop(1 - leader);
  }

  @AfterAll
  static void stop() {
    client.close();
    cluster.close();
  }

  private static InspectGrpc.InspectBlockingStub as(Channel channel) {
    return InspectGrpc.newBlockingStub(channel).withDeadlineAfter(60, TimeUnit.SECONDS);
  }

  private static ValueRequest value(String key, Rendering rendering) {
    return ValueRequest.newBuilder().setKey(copyFromUtf8(key)).setRendering(rendering).build();
  }

  @Test
  void restrictedUserSeesOnlyReadableKeys() {
    var top = ChildrenRequest.newBuilder().setPrefix(copyFromUtf8("/")).build();

    assertThat(as(root).children(top).getChildrenList()).isNotEmpty();
    assertThat(as(alice).children(top).getChildrenList())
        .map(child -> child.getKey().toStringUtf8())
        .containsExactly("/app/");
    assertThatThrownBy(() -> as(alice).reveal(value(SECRET_KEY, Rendering.RAW)))
        .hasMessageEndingWith(EtcdError.PERMISSION_DENIED.message());
  }

  @Test
  void gatewayRefusesCallsWithoutAUser() throws IOException, InterruptedException {
    try (var http = HttpClient.newHttpClient()) {
      for (var name :
          List.of("children", "versions", "value", "reveal", "search", "changes", "revision")) {
        var uri = URI.create("http://127.0.0.1:" + port + "/v3/keelson/inspect/" + name);
        var request = HttpRequest.newBuilder(uri).POST(HttpRequest.BodyPublishers.ofString("{}"));

        assertThat(http.send(request.build(), HttpResponse.BodyHandlers.ofString()).body())
            .contains(EtcdError.USER_EMPTY.message());
      }
    }
  }

  @Test
  void secretsAreMaskedInEveryRenderingAndInSearch() {
    for (var key : List.of(SECRET_KEY, "/vault/token")) {
      for (var rendering :
          List.of(Rendering.AUTO, Rendering.JSON, Rendering.YAML, Rendering.HEX, Rendering.RAW)) {
        var response = as(root).value(value(key, rendering));

        assertThat(response.getMasked()).isTrue();
        assertThat(response.getContent().toStringUtf8()).doesNotContain("hunter", "00000000");
      }
    }
    var search = SearchRequest.newBuilder().setText(copyFromUtf8("hunter2"));
    var hits = new ArrayList<String>();
    do {
      var page = as(root).search(search.build());
      page.getHitsList().forEach(hit -> hits.add(hit.getKey().toStringUtf8()));
      search.setCursor(page.getCursor());
    } while (!search.getCursor().isEmpty());
    assertThat(hits).containsExactly("/app/open");
  }

  @Test
  void structuredValuesAreRenderedAsRequested() {
    assertThat(List.of(Rendering.JSON, Rendering.YAML, Rendering.HEX))
        .map(
            rendering -> as(alice).value(value("/app/open", rendering)).getContent().toStringUtf8())
        .satisfiesExactly(
            json -> assertThat(json).contains("\"word\": \"hunter2\""),
            yaml -> assertThat(yaml).isEqualTo("word: hunter2\n"),
            hex -> assertThat(hex).contains("7b 22 77"));
  }

  @Test
  void revealIsLogged() {
    var log = (Logger) LoggerFactory.getLogger(ValueReader.class);
    var lines = new ListAppender<ILoggingEvent>();
    lines.start();
    log.setLevel(Level.INFO);
    log.addAppender(lines);
    try {
      assertThat(as(root).reveal(value(SECRET_KEY, Rendering.RAW)).getContent().toStringUtf8())
          .isEqualTo(SECRET);
    } finally {
      log.detachAppender(lines);
      log.setLevel(null);
    }
    assertThat(lines.list)
        .map(ILoggingEvent::getFormattedMessage)
        .containsExactly(
            "revealed the masked value of \""
                + SECRET_KEY
                + "\" at revision 2 to user 'root' at 127.0.0.1");
  }

  @Test
  void timesAndRevisionsMapToEachOther() {
    var versions = VersionsRequest.newBuilder().setKey(copyFromUtf8("/app/open")).build();
    var origin = as(alice).versions(versions).getVersions(0).getOrigin();
    var atTime = RevisionRequest.newBuilder().setTimeMillis(origin.getTimeMillis()).build();

    assertThat(origin.getAddress()).isEqualTo("127.0.0.1");
    assertThat(as(root).revision(atTime).getRevision()).isEqualTo(written);
    assertThat(as(root).revision(atTime).getOrigin()).isEqualTo(origin);
    assertThat(as(alice).revision(atTime).getOrigin())
        .isEqualTo(Origin.newBuilder().setTimeMillis(origin.getTimeMillis()).build());
  }
}
