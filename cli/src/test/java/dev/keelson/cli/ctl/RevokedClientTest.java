package dev.keelson.cli.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.client.AccessDeniedException;
import dev.keelson.client.Changes;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.WatchListener;
import dev.keelson.client.WatchSpec;
import dev.keelson.embedded.EmbeddedCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The Java client resumes a watch if a new login helps, and otherwise reports the denial. */
@Tag("safety")
@Tag("full")
class RevokedClientTest {
  private Map<String, String> environment = Map.of();

  @Test
  void watchesSurviveNewLoginsAndFailWhenAccessEnds() throws Exception {
    var cluster = EmbeddedCluster.builder().flag("bcrypt-cost", "4").start();
    try (var member = new TestMember(cluster, "");
        var client =
            KeelsonClient.builder()
                .endpoints(cluster.endpoints())
                .credentials("app", "pw")
                .callTimeout(Duration.ofMinutes(2))
                .build()) {
      environment = member.environment();
      run("user add root:pw", "user grant-role root root", "user add app:pw", "role add app");
      run("user grant-role app app");
      run("role grant-permission app read a", "role grant-permission app read b");
      var a = new Events(new LinkedBlockingQueue<>());
      var b = new Events(new LinkedBlockingQueue<>());
      var _ = client.watches().listen(WatchSpec.key("a"), a);
      var _ = client.watches().listen(WatchSpec.key("b"), b);
      run("put a 1");
      assertThat(a.next()).isInstanceOf(Changes.class);

      run("auth enable", "put a 2");
      assertThat(a.next()).isInstanceOf(Changes.class);

      run("role revoke-permission app a", "put a 3", "put b 1");
      assertThat(a.next()).isInstanceOf(AccessDeniedException.class);
      assertThat(b.next()).isInstanceOf(Changes.class);

      run("user delete app", "put b 2");
      assertThat(b.next()).isInstanceOf(AccessDeniedException.class);
    }
  }

  @Test
  void watchCommandLogsInAgainAndExplainsAChangedPassword() throws Exception {
    var cluster = EmbeddedCluster.builder().flag("bcrypt-cost", "4").start();
    try (var member = new TestMember(cluster, "")) {
      environment = member.environment();
      run("user add root:pw", "user grant-role root root", "user add app:pw");
      run("user grant-role app root", "auth enable", "put a first");
      var watch = RunningCommand.start(environment, "watch", "a", "--rev=1", "--user=app:pw");
      try {
        watch.awaitText("first");
        // The token becomes invalid, as when it expires, but the password still works.
        changePassword("pw");
        run("put a second");
        watch.awaitText("second");

        changePassword("other");
        assertThat(watch.awaitEnd().exitCode()).isEqualTo(CtlException.INTERRUPTED);
        assertThat(watch.said()).contains("invalid auth token", "the current password");
      } finally {
        var _ = watch.stop();
      }
    }
  }

  @Test
  void watchCommandLogsInOnceAuthenticationIsEnabled() throws Exception {
    var cluster = EmbeddedCluster.builder().flag("bcrypt-cost", "4").start();
    try (var member = new TestMember(cluster, "")) {
      environment = member.environment();
      run("user add root:pw", "user grant-role root root", "put a first");
      var watch = RunningCommand.start(environment, "watch", "a", "--rev=1", "--user=root:pw");
      try {
        watch.awaitText("first");
        run("auth enable", "put a second");
        watch.awaitText("second");
      } finally {
        var _ = watch.stop();
      }
    }
  }

  private void changePassword(String password) {
    var words = List.of("user", "passwd", "app", "--interactive=false", "--user=root:pw");
    assertThat(Run.of(words, password + "\n", environment).exitCode()).isZero();
  }

  private void run(String... lines) {
    for (String line : lines) {
      var run = Run.of(line + " --user=root:pw", environment);
      assertThat(run.exitCode()).as("%s: %s", line, run.said()).isZero();
    }
  }

  private record Events(BlockingQueue<Object> queue) implements WatchListener {
    @Override
    public void changed(Changes changes) {
      queue.add(changes);
    }

    @Override
    public void failed(RuntimeException failure) {
      queue.add(failure);
    }

    Object next() throws InterruptedException {
      return queue.poll(2, TimeUnit.MINUTES);
    }
  }
}
