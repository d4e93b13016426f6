package dev.keelson.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import dev.keelson.client.recipe.DoubleBufferedConfiguration;
import dev.keelson.client.recipe.Election;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** A value that the store refuses leaves the last accepted value in place. */
class RefusedUpdateTest extends Contract {
  private static final Duration TTL = Duration.ofHours(1);
  private static final Bytes KEY = Bytes.of("key");
  private static final Bytes ACCEPTED = Bytes.of("accepted");
  private static final Bytes LATER = Bytes.of("later");
  private static final Bytes TOO_LARGE = Bytes.of("x".repeat(2_000));

  @Override
  protected StoreUnderTest open() {
    return StoreUnderTest.keelson(1);
  }

  @BeforeAll
  void limitEachNamespace() {
    try (var admin = builder().endpoints(store().endpoints()).callTimeout(TTL).build()) {
      admin.quotas().set(Quota.of("*/").withMaxBytes(1_000));
    }
  }

  @Test
  void keptKeyReturnsWithTheAcceptedValue() {
    try (var kept = client.leases().keepKey(KEY, LATER, TTL)) {
      kept.update(ACCEPTED);
      assertThatThrownBy(() -> kept.update(TOO_LARGE)).isInstanceOf(QuotaExceededException.class);

      assertThat(valueOnNextLease()).isEqualTo(ACCEPTED);
    }
  }

  @Test
  void unconfirmedValueIsUsedOnlyIfTheStoreAcceptsIt() {
    try (var kept = client.leases().keepKey(KEY, ACCEPTED, TTL)) {
      for (Bytes next : new Bytes[] {TOO_LARGE, LATER}) {
        // The interrupt usually ends the call before its response. The result is the same if not.
        Thread.currentThread().interrupt();
        var unused = catchThrowableOfType(KeelsonException.class, () -> kept.update(next));
        assertThat(Thread.interrupted()).isTrue();

        assertThat(valueOnNextLease()).isEqualTo(next.equals(LATER) ? LATER : ACCEPTED);
        await().atMost(Duration.ofMinutes(1)).until(kept::isRegistered);
      }
    }
  }

  @Test
  void leaderKeepsItsProclaimedValue() throws InterruptedException {
    var election = new Election(client, "election");
    try (var session = client.leases().keep(TTL);
        var leadership = election.campaign(session, ACCEPTED)) {
      assertThatThrownBy(() -> leadership.proclaim(TOO_LARGE))
          .isInstanceOf(QuotaExceededException.class);

      assertThat(leadership.isLeading()).isTrue();
      assertThat(election.leader().orElseThrow().value()).isEqualTo(ACCEPTED);
    }
  }

  @Test
  void configurationKeepsItsPublishedEntries() {
    var configuration = new DoubleBufferedConfiguration(client, "settings");
    configuration.publish(Map.of("a", ACCEPTED));
    assertThatThrownBy(() -> configuration.publish(Map.of("a", TOO_LARGE)))
        .isInstanceOf(QuotaExceededException.class);

    assertThat(configuration.current().orElseThrow().entries()).isEqualTo(Map.of("a", ACCEPTED));
  }

  private Bytes valueOnNextLease() {
    assertThat(client.leases().revoke(client.kv().get(KEY).orElseThrow().lease())).isTrue();
    await().atMost(Duration.ofMinutes(1)).until(() -> client.kv().get(KEY).isPresent());
    return client.kv().get(KEY).orElseThrow().value();
  }
}
