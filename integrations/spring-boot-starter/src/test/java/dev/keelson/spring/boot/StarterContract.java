package dev.keelson.spring.boot;

import static dev.keelson.spring.boot.Applications.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.keelson.client.Delete;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.KeyRange;
import dev.keelson.client.KeyValue;
import dev.keelson.client.Put;
import dev.keelson.client.Txn;
import dev.keelson.spring.boot.Applications.Minimal;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.observation.DefaultMeterObservationHandler;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.tck.TestObservationRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cloud.autoconfigure.ConfigurationPropertiesRebinderAutoConfiguration;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

/** What the starter does with any store that has the etcd API. */
abstract class StarterContract {
  KeelsonClient store;

  abstract String endpoint();

  abstract void stopStore();

  abstract void restartStore();

  @BeforeEach
  void connect() {
    store =
        KeelsonClient.builder().endpoints(endpoint()).callTimeout(Duration.ofMinutes(1)).build();
    store.kv().run(Delete.range(KeyRange.all()));
  }

  @AfterEach
  void disconnect() {
    store.close();
  }

  @Test
  void clientUsesThePropertiesAndIsHealthy() {
    Applications.runner(endpoint())
        .withPropertyValues("keelson.namespace=shop/")
        .run(
            context -> {
              long revision = context.getBean(KeelsonClient.class).kv().put("k", "v");
              var health = requireNonNull(context.getBean(HealthIndicator.class).health());

              assertThat(store.kv().get("shop/k").map(KeyValue::text)).contains("v");
              assertThat(health.getStatus()).isEqualTo(Status.UP);
              assertThat(health.getDetails()).containsEntry("revision", revision);
            });
  }

  @Test
  void connectionDetailsAndCustomizersOverrideTheProperties() {
    Applications.runner("invalid")
        .withBean(KeelsonConnectionDetails.class, () -> () -> List.of(endpoint()))
        .withBean(KeelsonClientCustomizer.class, () -> builder -> builder.namespace("mine/"))
        .run(context -> context.getBean(KeelsonClient.class).kv().put("k", "v"));

    assertThat(store.kv().get("mine/k")).isPresent();
  }

  @Test
  void callIsTimedOnceAndTracedAsAChildOfTheCurrentObservation() {
    var meters = new SimpleMeterRegistry();
    var observations = TestObservationRegistry.create();
    observations
        .observationConfig()
        .observationHandler(DefaultMeterObservationHandler.builder(meters).build());
    Applications.runner(endpoint())
        .withBean(MeterRegistry.class, () -> meters)
        .withBean(ObservationRegistry.class, () -> observations)
        .run(
            context -> {
              var request = Observation.createNotStarted("request", observations);
              request.observe(() -> context.getBean(KeelsonClient.class).kv().put("k", "v"));

              var puts =
                  meters
                      .find("keelson.client.calls")
                      .tags("method", "etcdserverpb.KV/Put", "code", "OK");
              await().until(() -> puts.timers().stream().mapToLong(Timer::count).sum() == 1);
              assertThat(observations)
                  .hasObservationWithNameEqualTo("keelson.client.calls")
                  .that()
                  .hasContextualNameEqualTo("etcdserverpb.KV/Put")
                  .hasParentObservationEqualTo(request);
              assertThat(meters.find("keelson.client.leases.lost").counter()).isNotNull();
            });
  }

  @Test
  void laterProfilesAndLaterImportsTakePrecedence() {
    put("all/a", "all", "all/b", "all", "shop/b", "shop", "shop/c", "shop", "shop/pool/size", "ä");
    put("shop,eu/c", "eu", "shop,eu/d", "eu", "shop,prod/d", "prod", "shop,dev/a", "dev");
    put("shopping/e", "another prefix");

    try (var context =
        start(Minimal.class, "keelson:all/,keelson:shop", "spring.profiles.active=eu,prod")) {
      assertThat(
              context.getEnvironment().resolvePlaceholders("${a} ${b} ${c} ${d} ${pool.size} ${e}"))
          .isEqualTo("all shop eu prod ä ${e}");
    }
  }

  @Test
  void importUsesEndpointsFromAProfileFileAndOverridesItsOwnFile(@TempDir Path directory)
      throws IOException {
    put("shop/greeting", "store", "shop/size", "store");
    Files.writeString(
        directory.resolve("application.properties"),
        "spring.config.import=keelson:shop/\ngreeting=file\nkeelson.endpoints=invalid");
    Files.writeString(
        directory.resolve("application-prod.properties"),
        "size=profile\nkeelson.endpoints=" + endpoint());

    try (var context =
        Applications.start(
            Minimal.class,
            "spring.config.location=" + directory + "/",
            "spring.profiles.active=prod")) {
      assertThat(context.getEnvironment().getProperty("greeting")).isEqualTo("store");
      assertThat(context.getEnvironment().getProperty("size")).isEqualTo("profile");
    }
  }

  @Test
  void documentsAndFoldersOfConsulBindLikeFiles() {
    put("shop/hosts/", "", "shop/hosts/0", "a", "shop/hosts/1", "b", "shop/single", "key");
    put(
        "shop/data",
"""
# shop
single: document
max-size: 1
zones: [x, y]
---
spring.config.activate.on-profile: dev
only-dev: 1
"""
            .replace("\n", "\r\n"));
    put(
        "shop,prod/data",
        Character.toString(0xfeff) + "maxSize = ä: 2\nzones[0]=z",
        "plain/data",
        "c2VjcmV0cw==");
    try (var context =
        start(Minimal.class, "keelson:shop/,keelson:plain/", "spring.profiles.active=prod")) {
      var environment = context.getEnvironment();
      // With this property, Boot 3.5 binds an empty list.
      assertThat(environment.getProperty("hosts.")).isNull();
      assertThat(Binder.get(environment).bind("hosts", String[].class).get())
          .containsExactly("a", "b");
      assertThat(Binder.get(environment).bind("zones", String[].class).get()).containsExactly("z");
      assertThat(environment.resolvePlaceholders("${single} ${max-size} ${only-dev} ${data}"))
          .isEqualTo("key ä: 2 ${only-dev} c2VjcmV0cw==");

      put("shop/data", "max-size: [broken");
      store.kv().delete("shop,prod/data");
      await().until(() -> "1".equals(environment.getProperty("max-size")));
      put("shop/data", "max-size: 3");
      await().until(() -> "3".equals(environment.getProperty("max-size")));
    }
  }

  @Test
  @ExtendWith(OutputCaptureExtension.class)
  void skippedDocumentIsLoggedOnceAndLeavesThePreviousProperties(CapturedOutput output) {
    String skipped = "port:" + Character.toString(0xa0) + "2\npassword: hunter2";
    put("first/data", skipped, "second/data", "port: 1", "plain/data", "one line\n");
    try (var context = start(Minimal.class, "keelson:first/,keelson:second/,keelson:plain/")) {
      var environment = context.getEnvironment();
      assertThat(output).contains("first/data is not read as a document");

      put("second/data", skipped);
      put("plain/marker", "set");
      await().until(() -> environment.containsProperty("marker"));

      assertThat(environment.getProperty("port")).isEqualTo("1");
      assertThat(output)
          .containsOnlyOnce("first/data is not read")
          .containsOnlyOnce("second/data is not read")
          .doesNotContain("plain/data is not read", "hunter2");
    }
  }

  @Test
  void explicitFormatReadsFilesAndRefusesAnInvalidDocument() {
    put(
        "shop.yml",
        "a: 1\nb: 1",
        "shop-prod.properties",
        "b=2",
        "shop/data",
        "a: 1\npassword: se: cret");
    try (var context =
        start(
            Minimal.class,
            "keelson:shop/",
            "spring.profiles.active=prod",
            "keelson.config.format=files")) {
      assertThat(context.getEnvironment().resolvePlaceholders("${a} ${b}")).isEqualTo("1 2");
    }
    start(Minimal.class, "keelson:shop/").close();
    assertThatThrownBy(() -> start(Minimal.class, "keelson:shop/", "keelson.config.format=yaml"))
        .hasMessageContaining("shop/data is not valid YAML at line 2")
        .hasMessageNotContaining("cret")
        .hasNoCause();
    put("shop/data", "a:1");
    assertThatThrownBy(() -> start(Minimal.class, "keelson:shop/", "keelson.config.format=yaml"))
        .hasMessageContaining("not valid YAML");
  }

  @Test
  void onlyADeclaredDocumentOverridesOtherSourcesAndAShorterListIsAChange() {
    put("all/port", "1", "shop/data", "port: 2\nhosts: [a, b]");
    for (String format : List.of("auto", "yaml")) {
      try (var context =
          start(
              Minimal.class,
              "keelson:all/,keelson:shop/",
              "keelson.config.watch=false",
              "spring.profiles.active=" + format,
              "keelson.config.format=" + format)) {
        assertThat(context.getEnvironment().getProperty("port"))
            .isEqualTo(format.equals("auto") ? "1" : "2");
        put("shop," + format + "/data", "hosts: [a]");
        assertThat(
                new ImportedConfig(context.getEnvironment())
                    .read(store, invalid -> {}, skipped -> {}))
            .contains("hosts[0]");
      }
    }
  }

  @Test
  void importLeavesTheRefreshSettingsOfAnApplicationWithoutAGateway() {
    try (var context = start(Minimal.class, "optional:keelson:shop/")) {
      assertThat(context.getEnvironment().getProperty("spring.cloud.refresh.never-refreshable"))
          .isNull();
    }
  }

  @Test
  void requiredImportNeedsKeys() {
    assertThatThrownBy(() -> start(Minimal.class, "keelson:shpo/"))
        .hasMessageContaining("No key starts with 'shpo/'");
    assertThatThrownBy(() -> start(Minimal.class, "keelson://localhost:1/shop"))
        .hasMessageContaining("addresses in keelson.endpoints");
  }

  @Test
  void transactionAcrossPrefixesIsOneEventEvenAfterAListenerHasFailed() {
    put("shop/old", "1");
    var events = new CopyOnWriteArrayList<KeelsonConfigChangedEvent>();
    try (var context = start(Minimal.class, "keelson:shop/,optional:keelson:all/")) {
      context.addApplicationListener(
          ApplicationListener.<Object>forPayload(
              payload -> {
                if (payload instanceof KeelsonConfigChangedEvent event) {
                  events.add(event);
                  throw new IllegalStateException("rejected by the application");
                }
              }));
      long first = put("shop/a", "1", "all/b", "2");
      await().until(() -> events.size() == 1);
      store.kv().delete("shop/old");
      await().until(() -> events.size() == 2);

      assertThat(events)
          .containsExactly(
              new KeelsonConfigChangedEvent(first, Set.of("a", "b")),
              new KeelsonConfigChangedEvent(first + 1, Set.of("old")));
      assertThat(context.getEnvironment().getProperty("old")).isNull();
    }
  }

  @Test
  void springCloudRefreshesBeansAndItsOwnRefreshKeepsTheValues() {
    put("shop/shop/size", "1");
    try (var context = start(Refreshing.class, "keelson:shop/")) {
      Supplier<?> scoped = context.getBean("size", Supplier.class);
      assertThat(scoped.get()).isEqualTo("1");

      put("shop/shop/size", "2");
      await().until(() -> scoped.get().equals("2"));
      assertThat(context.getBean(Shop.class).getSize()).isEqualTo(2);

      assertThat(context.getBean(ContextRefresher.class).refresh()).isEmpty();
      assertThat(scoped.get()).isEqualTo("2");
      put("shop/shop/size", "3");
      await().until(() -> scoped.get().equals("3"));
    }
  }

  @Test
  void optionalImportStartsDuringAnOutageAndArrivesAfterIt() {
    put("shop/greeting", "hello");
    String brief = "keelson.config.timeout=50ms";
    stopStore();
    ConfigurableApplicationContext context;
    try {
      assertThatThrownBy(() -> start(Minimal.class, "keelson:shop/", brief))
          .hasMessageContainingAll("Failed to import [keelson:shop/]", endpoint(), "optional:");
      context = start(Minimal.class, "optional:keelson:shop/", brief);
      assertThat(context.getEnvironment().getProperty("greeting")).isNull();
    } finally {
      restartStore();
    }
    try (context) {
      await().until(() -> "hello".equals(context.getEnvironment().getProperty("greeting")));
    }
  }

  private ConfigurableApplicationContext start(Class<?> source, String imports, String... more) {
    var properties = new ArrayList<>(List.of(more));
    properties.add("keelson.endpoints=" + endpoint());
    properties.add("spring.config.import=" + imports);
    return Applications.start(source, properties.toArray(String[]::new));
  }

  private long put(String... keysAndValues) {
    var puts = new Put[keysAndValues.length / 2];
    for (int i = 0; i < puts.length; i++) {
      puts[i] = Put.of(keysAndValues[2 * i], keysAndValues[2 * i + 1]);
    }
    return store.kv().run(Txn.of(puts)).revision();
  }

  @Configuration(proxyBeanMethods = false)
  @Import(Minimal.class)
  @ImportAutoConfiguration({
    RefreshAutoConfiguration.class,
    ConfigurationPropertiesRebinderAutoConfiguration.class
  })
  @EnableConfigurationProperties(Shop.class)
  static class Refreshing {
    @Bean
    @RefreshScope
    Supplier<String> size(@Value("${shop.size}") String size) {
      return () -> size;
    }
  }

  @ConfigurationProperties("shop")
  static class Shop {
    private volatile int size;

    public int getSize() {
      return size;
    }

    public void setSize(int size) {
      this.size = size;
    }
  }
}
