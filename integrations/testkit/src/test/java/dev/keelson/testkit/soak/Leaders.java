package dev.keelson.testkit.soak;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.keelson.client.KeelsonClient;
import dev.keelson.client.recipe.Election;
import dev.keelson.client.recipe.Election.Leader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Observers of an election; its candidates belong to another load. */
final class Leaders implements Load {
  private final Election election;
  private final List<Observer> observers = new ArrayList<>();
  private final List<AutoCloseable> observations = new ArrayList<>();

  Leaders(String name, List<KeelsonClient> clients) {
    this.election = new Election(clients.getFirst(), name);
    for (KeelsonClient client : clients) {
      var observer = new Observer();
      observers.add(observer);
      observations.add(new Election(client, name).observe(observer::told));
    }
  }

  @Override
  public List<Step> steps() {
    return List.of();
  }

  @Override
  public void judge(Past past) {
    Optional<Leader> leader = election.leader();
    for (Observer observer : observers) {
      await().atMost(Duration.ofMinutes(2)).until(() -> observer.last().equals(leader));
      assertThat(observer.takeTokens()).as("leaders as they were told").isSorted();
    }
  }

  @Override
  public void close() {
    for (AutoCloseable observation : observations) {
      try {
        observation.close();
      } catch (Exception e) {
        throw new IllegalStateException(e);
      }
    }
  }

  @Override
  public String toString() {
    return "leaders";
  }

  /** Remembers the fencing tokens of the leaders it was notified of. */
  private static final class Observer {
    private final List<Long> tokens = new ArrayList<>();
    private Optional<Leader> last = Optional.empty();

    synchronized void told(Optional<Leader> leader) {
      last = leader;
      leader.ifPresent(one -> tokens.add(one.token()));
    }

    synchronized Optional<Leader> last() {
      return last;
    }

    synchronized List<Long> takeTokens() {
      var taken = List.copyOf(tokens);
      tokens.clear();
      return taken;
    }
  }
}
