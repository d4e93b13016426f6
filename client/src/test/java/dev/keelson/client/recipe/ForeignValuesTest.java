package dev.keelson.client.recipe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.keelson.client.Codec;
import dev.keelson.client.Contract;
import dev.keelson.client.KeyRange;
import dev.keelson.client.StoreUnderTest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/** A key that holds unexpected data is named, so that the user can repair it. */
class ForeignValuesTest extends Contract {
  @Override
  protected StoreUnderTest open() {
    return StoreUnderTest.keelson(1);
  }

  @Test
  void aFailureToDecodeKeepsItsTypeAndNamesTheKey() {
    client.kv().put("prices/apple", "twelve");
    var prices = client.kv().typed(Codec.UTF8, Codec.LONG);
    var counter = new AtomicCounter(client, "prices/apple");
    List<ThrowingCallable> reads =
        List.of(
            () -> prices.get("prices/apple"),
            () -> prices.getVersioned("prices/apple"),
            () -> prices.update("prices/apple", before -> 1L),
            () -> {
              try (var all = prices.stream(KeyRange.prefix("prices/"))) {
                assertThat(all.toList()).isEmpty();
              }
            },
            counter::get,
            () -> counter.add(1));
    for (var read : reads) {
      assertThatThrownBy(read)
          .isInstanceOf(NumberFormatException.class)
          .hasStackTraceContaining("failed to decode the key prices/apple");
    }
  }

  @Test
  void aLockWarnsAboutDataThatBlocksIt() throws InterruptedException {
    client.kv().put("orders/42", "open");
    var messages = new CopyOnWriteArrayList<String>();
    Logger log = Logger.getLogger(QueuedSession.class.getName());
    log.setFilter(entry -> messages.add(new SimpleFormatter().formatMessage(entry)));
    try (var session = client.leases().keep(Duration.ofMinutes(10))) {
      assertThat(new FencedMutex(client, session, "orders").tryLock(Duration.ZERO)).isEmpty();
    } finally {
      log.setFilter(null);
    }
    assertThat(messages).anyMatch(message -> message.contains("orders/42, which has no lease"));
  }
}
