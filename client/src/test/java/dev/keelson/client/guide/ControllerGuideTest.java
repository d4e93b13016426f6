package dev.keelson.client.guide;

import static org.awaitility.Awaitility.await;

import dev.keelson.client.Codec;
import dev.keelson.client.Delete;
import dev.keelson.client.Get;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.KeyValue;
import dev.keelson.client.Put;
import dev.keelson.client.StoreUnderTest;
import dev.keelson.client.Txn;
import dev.keelson.client.controller.Context;
import dev.keelson.client.controller.Controller;
import dev.keelson.client.controller.Result;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Compiles and runs the code of the controller guide. */
class ControllerGuideTest {
  @Test
  void everySnippetOfTheGuideIsThatOfThisClass() throws IOException {
    new Guide(
            Path.of(System.getProperty("keelson.root"), "docs", "start", "controllers.md"),
            List.of(Path.of("src/test/java/dev/keelson/client/guide/ControllerGuideTest.java")))
        .check();
  }

  @Test
  void theExampleCreatesRepairsAndDeletesTasks() {
    try (var store = StoreUnderTest.keelson(1);
        var client = KeelsonClient.builder().endpoints(store.endpoints()).build()) {
      // guide: start
      var controller =
          Controller.of(client, "apps/", Codec.LONG)
              .leader("leaders/apps")
              .watching("tasks/", this::appOf)
              .workers(4)
              .start(this::reconcile);
      client.kv().put("apps/web", "2");
      // end
      try (controller) {
        awaitTasks(client, "tasks/web/0", "tasks/web/1");
        client.kv().delete("tasks/web/0");
        awaitTasks(client, "tasks/web/0", "tasks/web/1");
        client.kv().delete("apps/web");
        awaitTasks(client);
        client.kv().run(Txn.of(Put.of("apps/team", "1"), Put.of("apps/team/7", "1")));
        awaitTasks(client, "tasks/team/0", "tasks/team/7/0");
        client.kv().delete("tasks/team/7/0");
        awaitTasks(client, "tasks/team/0", "tasks/team/7/0");
        client.kv().delete("apps/team");
        awaitTasks(client, "tasks/team/7/0");
      }
    }
  }

  // guide: reconcile
  Result reconcile(String app, Optional<Long> replicas, Context context) {
    String prefix = "tasks/" + app + "/";
    long wanted = replicas.orElse(0L); // the application was deleted
    for (long i = 0; i < wanted; i++) {
      if (context.get(prefix + i).isEmpty()) {
        context.run(Txn.when(prefix + i).isAbsent().then(Put.of(prefix + i, "pending")));
      }
    }
    for (KeyValue task : context.list(prefix)) {
      String index = task.key().utf8().substring(prefix.length());
      if (appOf(task).equals(app) && Long.parseLong(index) >= wanted) {
        context.run(Delete.key(task.key()));
      }
    }
    return Result.done();
  }

  String appOf(KeyValue task) {
    String key = task.key().utf8(); // a name may contain slashes, as in tasks/team/api/0
    return key.substring("tasks/".length(), key.lastIndexOf('/'));
  }

  // end

  private static void awaitTasks(KeelsonClient client, String... keys) {
    Get tasks = Get.prefix("tasks/");
    await()
        .atMost(Duration.ofMinutes(2))
        .pollInterval(Duration.ofMillis(5))
        .until(
            () -> client.kv().run(tasks).keyValues().stream().map(kv -> kv.key().utf8()).toList(),
            List.of(keys)::equals);
  }
}
