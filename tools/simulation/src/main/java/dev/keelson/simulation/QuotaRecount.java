package dev.keelson.simulation;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.keelson.api.quota.QuotaStatus;
import dev.keelson.raft.Bytes;
import dev.keelson.server.state.quota.QuotaReport;
import dev.keelson.storage.mvcc.KeyRange;
import dev.keelson.storage.mvcc.ReadView;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** I33: after every batch, the quota counters of a member equal a recount of its keys. */
final class QuotaRecount {
  static final String INVARIANT = "I33";

  /** So small that crashes, snapshots and leader changes happen in the middle of a count. */
  static final int STEP_KEYS = 2;

  /** The most specific first. The last three cover the keys and leases of the other clients. */
  static final List<String> PATTERNS =
      List.of("q/a/x/", "q/*/x/", "q/b/", "q/*/", "q/", "lease-", "bank-", "k");

  private static final List<Pattern> EXPRESSIONS =
      PATTERNS.stream().map(text -> Pattern.compile(text.replace("*", "[^/]*"))).toList();

  private final World world;
  private final Map<SimulatedMember, Checked> checked = new HashMap<>();

  private record Checked(MemberLife life, long index) {}

  QuotaRecount(World world) {
    this.world = world;
  }

  boolean isActive() {
    return world.settings().load().tenants() > 0;
  }

  void look(MemberLife life) {
    if (!isActive()) {
      return;
    }
    var now = new Checked(life, life.core().store().current().applied().index());
    var before = checked.put(life.member(), now);
    if (now.equals(before)) {
      return;
    }
    try (var view = life.core().store().openView()) {
      var quotas = QuotaReport.of(view.content(), Integer.MAX_VALUE);
      var expected =
          recount(view, quotas.stream().map(quota -> quota.getRule().getPattern()).toList());
      for (var quota : quotas) {
        if (!quota.getCounting()) {
          compare(life, quota, expected.getOrDefault(quota.getRule().getPattern(), Map.of()));
        } else if (before != null && before.life != life) {
          world.count("quota counts continued after a restart");
        }
      }
    }
  }

  private void compare(MemberLife life, QuotaStatus quota, Map<String, List<Long>> expected) {
    var counted = new TreeMap<String, List<Long>>();
    for (var usage : quota.getPrefixesList()) {
      counted.put(usage.getPrefix().toStringUtf8(), List.of(usage.getKeys(), usage.getBytes()));
    }
    if (!counted.equals(expected)) {
      throw new SimulationFailure(
          INVARIANT,
          "%s counts [keys, bytes] %s for the quota %s, but has %s"
              .formatted(life.member().name(), counted, quota.getRule().getPattern(), expected));
    }
    world.count("quotas compared with a recount");
  }

  /** Keys and bytes by pattern and prefix. */
  private static Map<String, Map<String, List<Long>>> recount(ReadView view, List<String> rules) {
    var usage = new HashMap<String, Map<String, List<Long>>>();
    view.walk(
        new KeyRange.From(Bytes.wrap(new byte[1])),
        true,
        kv -> {
          String key = new String(kv.key().toArray(), UTF_8);
          for (int i = 0; i < PATTERNS.size(); i++) {
            var match = EXPRESSIONS.get(i).matcher(key);
            if (rules.contains(PATTERNS.get(i)) && match.lookingAt()) {
              usage
                  .computeIfAbsent(PATTERNS.get(i), _ -> new TreeMap<>())
                  .merge(
                      match.group(),
                      List.of(1L, (long) kv.key().length() + kv.value().length()),
                      (sum, one) -> List.of(sum.getFirst() + 1, sum.getLast() + one.getLast()));
              break;
            }
          }
          return true;
        });
    return usage;
  }
}
