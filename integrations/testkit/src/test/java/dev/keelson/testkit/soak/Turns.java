package dev.keelson.testkit.soak;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.client.Change;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.KeptLease;
import dev.keelson.client.KeyValue;
import dev.keelson.client.Put;
import dev.keelson.client.Txn;
import dev.keelson.client.recipe.Ownership;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Tests locks and similar recipes. A client with an exclusive turn increments a number; the others
 * write down the number they read. The store's history shows the queue of waiting clients at each
 * of these writes.
 */
final class Turns implements Load {
  private static final int WRITES_A_TURN = 3;

  private final String name;
  private final List<Role> roles;
  private final List<Session> sessions = new ArrayList<>();
  private final Ledger ledger = new Ledger();
  private final List<Step> steps = new ArrayList<>();

  // The state at the end of the history that was checked so far.
  private final TreeMap<Long, String> line = new TreeMap<>();
  private long number;

  /**
   * A way to get a turn.
   *
   * @param mayAct whether a client may write, by the keys ahead of its own in the queue
   * @param counts whether the turn is exclusive
   */
  record Role(String name, Recipe recipe, Predicate<List<String>> mayAct, boolean counts) {}

  /** The recipe under test. */
  @FunctionalInterface
  interface Recipe {
    Optional<Ownership> take(KeelsonClient client, KeptLease session, String name)
        throws InterruptedException;
  }

  Turns(String name, List<Role> roles, List<KeelsonClient> clients, Health health) {
    this.name = name;
    this.roles = roles;
    for (KeelsonClient client : clients) {
      for (Role role : roles) {
        var session = new Session(client, health);
        sessions.add(session);
        steps.add(() -> turn(role, session));
      }
    }
  }

  @Override
  public List<Step> steps() {
    return steps;
  }

  private void turn(Role role, Session session) throws InterruptedException {
    Optional<Ownership> taken =
        role.recipe().take(session.client(), session.lease(), "turns/" + name);
    if (taken.isEmpty()) {
      return;
    }
    try (Ownership owner = taken.get()) {
      for (int i = 0; i < WRITES_A_TURN; i++) {
        write(role, session.client(), owner);
      }
    }
  }

  private void write(Role role, KeelsonClient client, Ownership owner) {
    long seen = client.kv().get("number/" + name).map(kv -> Work.of(kv).number()).orElse(0L);
    String mark = ledger.mark();
    var work = new Work(role.counts() ? seen + 1 : seen, owner.token(), role.name(), mark);
    String key = (role.counts() ? "number/" : "seen/") + name;
    ledger.record(mark, () -> owner.run(Txn.of(Put.of(key, work.text()))));
  }

  /** What a client writes during its turn. */
  private record Work(long number, long token, String role, String mark) {
    static Work of(KeyValue kv) {
      String[] parts = kv.text().split(" ", -1);
      return new Work(Long.parseLong(parts[0]), Long.parseLong(parts[1]), parts[2], parts[3]);
    }

    String text() {
      return number + " " + token + " " + role + " " + mark;
    }
  }

  @Override
  public void judge(Past past) {
    var marks = new ArrayList<String>();
    past.of("")
        .forEach(
            change -> {
              String key = change.key().utf8();
              if (key.startsWith("turns/" + name + "/")) {
                move(change);
              } else if (key.equals("number/" + name) || key.equals("seen/" + name)) {
                Work work = Work.of(change.current().orElseThrow());
                marks.add(work.mark());
                judge(work, change);
              }
            });
    ledger.judge(marks);
  }

  private void move(Change change) {
    line.values().removeIf(change.key().utf8()::equals);
    change.current().ifPresent(kv -> line.put(kv.createRevision(), kv.key().utf8()));
  }

  private void judge(Work work, Change change) {
    Role role = roles.stream().filter(r -> r.name().equals(work.role())).findFirst().orElseThrow();
    assertThat(line).as("%s by who has left the line", change).containsKey(work.token());
    assertThat(role.mayAct().test(List.copyOf(line.headMap(work.token()).values())))
        .as("%s by whose turn it is not, in %s", change, line)
        .isTrue();
    assertThat(work.number())
        .as("%s after %d", change, number)
        .isEqualTo(role.counts() ? number + 1 : number);
    number = work.number();
  }

  @Override
  public void close() {
    sessions.forEach(Session::close);
  }

  @Override
  public String toString() {
    return name;
  }
}
