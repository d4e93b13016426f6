package com.example;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.keelson.client.KeelsonClient;
import dev.keelson.spring.boot.test.AutoConfigureKeelson;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;

@SpringBootTest
@AutoConfigureKeelson
class ShopTest {
  @Test
  void countsVisitorsAndFollowsTheGreeting(@Autowired Shop shop, @Autowired KeelsonClient client) {
    assertThat(shop.visit()).isEqualTo("Hello, visitor 1");

    client.kv().put("config/shop/greeting", "Ahoy");
    await().atMost(Duration.ofMinutes(1)).until(() -> shop.visit().startsWith("Ahoy"));
  }
}
