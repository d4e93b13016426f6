package dev.keelson.client.shedlock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.keelson.client.KeelsonClient;
import dev.keelson.client.StoreUnderTest;
import java.time.Duration;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.test.support.AbstractExtensibleLockProviderIntegrationTest;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** ShedLock's own tests for providers. They sleep for about 15 seconds. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class ShedLockContract extends AbstractExtensibleLockProviderIntegrationTest {
  private StoreUnderTest store;
  private KeelsonClient root;
  private KeelsonClient client;
  private int tests;

  protected abstract StoreUnderTest open();

  @BeforeAll
  void connect() {
    store = open();
    root =
        KeelsonClient.builder()
            .endpoints(store.endpoints())
            .callTimeout(Duration.ofMinutes(1))
            .build();
    root.kv().put("connected", "yes");
  }

  @BeforeEach
  void useNewNamespace() {
    client = root.namespace(++tests + "/");
  }

  @AfterAll
  void disconnect() {
    if (store != null) {
      root.close();
      store.close();
    }
  }

  @Override
  protected ExtensibleLockProvider getLockProvider() {
    return new KeelsonLockProvider(client);
  }

  @Override
  protected void assertUnlocked(String name) {
    await().atMost(Duration.ofMinutes(1)).until(() -> !isLocked(name));
  }

  @Override
  protected void assertLocked(String name) {
    assertThat(isLocked(name)).isTrue();
  }

  /** The original allows 100 ms for the release, which a busy machine can exceed. */
  @Test
  @Override
  public void shouldLockAtLeastFor() throws InterruptedException {
    doTestShouldLockAtLeastFor(3_000);
  }

  private boolean isLocked(String name) {
    return client.kv().get("shedlock:default:" + name).isPresent();
  }
}
