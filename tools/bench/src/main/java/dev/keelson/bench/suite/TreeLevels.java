package dev.keelson.bench.suite;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Locale;

/** Opens levels of the key tree among many sibling keys, with the requests of the console. */
record TreeLevels(ScenarioRun run) {
  private static final int PAGE = 200;
  private static final int REPEATS = 5;
  private static final int MAX_CALLS = 10_000;
  private static final int DELETE_POLL_MILLIS = 100;

  void measure() throws SuiteException {
    var member = run.start(1);
    run.fill(member, run.keys(), 256);
    Gateway gateway = member.gateway(0);
    long filled = gateway.revision();
    gateway.put().orElseThrow(() -> new SuiteException("a put failed"));
    int siblings = Math.min(PAGE, run.keys());
    String name = String.format(Locale.ROOT, "tree of %,d keys: ", run.keys());
    run.time(name + "first call after the start", () -> open(gateway, "", 0, 2));
    for (int i = 0; i < REPEATS; i++) {
      run.time(name + "top level, with counts", () -> open(gateway, "", 0, 2));
      run.time(name + "first 200 siblings", () -> open(gateway, "bench/", 0, siblings));
      run.time(name + "the same in the past", () -> open(gateway, "bench/", filled, siblings));
    }
    // The delete may take longer than the request's timeout.
    String _ =
        gateway.ask(
            "v3/kv/deleterange",
            "{\"key\":\"%s\",\"range_end\":\"%s\"}".formatted(base64("bench/"), base64("bench0")));
    Members.await("the delete", DELETE_POLL_MILLIS, () -> gateway.revision() > filled + 1);
    run.time(name + "top level after deleting them", () -> open(gateway, "", 0, 1));
  }

  /** Follows cursors until a page is full or the level is complete. */
  private static void open(Gateway gateway, String prefix, long revision, int expected)
      throws SuiteException {
    var request = new JsonObject();
    request.addProperty("prefix", base64(prefix));
    request.addProperty("revision", revision);
    request.addProperty("with_counts", true);
    int children = 0;
    for (int calls = 0; calls < MAX_CALLS && children < PAGE; calls++) {
      request.addProperty("limit", PAGE - children);
      String text = gateway.ask("v3/keelson/inspect/children", request.toString());
      if (text.isEmpty()) {
        throw new SuiteException("the request for a tree level failed");
      }
      JsonObject page = JsonParser.parseString(text).getAsJsonObject();
      children += page.has("children") ? page.getAsJsonArray("children").size() : 0;
      if (!page.has("cursor")) {
        break;
      }
      request.add("cursor", page.get("cursor"));
    }
    if (children != expected) {
      throw new SuiteException("a tree level has " + children + " entries, not " + expected);
    }
  }

  private static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
  }
}
