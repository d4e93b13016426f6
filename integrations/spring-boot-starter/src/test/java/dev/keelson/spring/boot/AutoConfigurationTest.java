package dev.keelson.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonArray;
import com.google.gson.JsonParser;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.shedlock.KeelsonLockProvider;
import dev.keelson.spring.integration.KeelsonLockRegistry;
import dev.keelson.spring.integration.NamedLocks;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import net.javacrumbs.shedlock.core.LockProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.io.support.PathMatchingResourcePatternResolver;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;
import org.springframework.integration.support.locks.DefaultLockRegistry;

/** The auto-configuration without a store. */
class AutoConfigurationTest {
  private final ApplicationContextRunner runner =
      Applications.runner(Applications.closedEndpoint());

  @Test
  void startsWhileTheStoreIsDownAndReportsIt() {
    runner
        .withPropertyValues("keelson.health.timeout=50ms")
        .run(
            context ->
                assertThat(context.getBean(HealthIndicator.class).health())
                    .satisfies(health -> assertThat(health.getStatus()).isEqualTo(Status.DOWN))
                    .satisfies(health -> assertThat(health.getDetails()).containsKey("error")));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "keelson.endpoints=|keelson.endpoints is empty",
        "keelson.endpoints=localhost|invalid endpoint 'localhost'",
        "keelson.endpoints=localhost:99999|invalid endpoint 'localhost:99999'",
        "keelson.endpoints=localhost:1 localhost:2|separate endpoints with commas",
        "keelson.endpoints=grpc://localhost:1|invalid endpoint",
        "keelson.endpoints=http://root:s3cret,x@localhost:1|contains credentials",
        "keelson.endpoints=http://localhost:1,https://localhost:2|for all endpoints or for none",
        "keelson.endpoint=localhost:1|Unknown property keelson.endpoint",
        "keelson.pasword=s3cret|Unknown property keelson.pasword",
        "keelson.password=s3cret|Only one of keelson.username and keelson.password",
        "keelson.password=${NO_SUCH_VARIABLE}|unresolved placeholder",
        "keelson.username=shop|Only one of keelson.username and keelson.password",
        "keelson.call-timeout=0|keelson.call-timeout is 0 ms",
        "keelson.health.timeout=-1s|keelson.health.timeout is -1000 ms",
        "keelson.lock-registry.ttl=0|keelson.lock-registry.ttl is 0 ms",
        "keelson.lock-registry.leader-role=|leader-role is empty",
        "keelson.call-timeout=soon|keelson.call-timeout",
        "keelson.ssl.bundle=typo|unknown bundle 'typo'"
      })
  void mistakeIsNamedWithoutThePassword(String property, String message) {
    runner
        .withPropertyValues(property)
        .run(
            context ->
                assertThat(Applications.stackTrace(context.getStartupFailure()))
                    .contains(message)
                    .doesNotContain("s3cret"));
  }

  @Test
  void acceptsRelaxedNamesListsAndAllFormsOfEndpoints() {
    new ApplicationContextRunner()
        .withConfiguration(Applications.KEELSON)
        .withPropertyValues(
            "keelson.endpoints[0]=http://localhost:1/",
            "keelson.endpoints[1]=[::1]:1",
            "keelson.callTimeout=7")
        .run(
            context -> {
              assertThat(context.getBean(KeelsonConnectionDetails.class).getEndpoints()).hasSize(2);
              assertThat(context.getBean(KeelsonProperties.class).getCallTimeout()).hasSeconds(7);
            });
  }

  @Test
  void canBeDisabled() {
    runner
        .withPropertyValues("keelson.enabled=false")
        .run(context -> assertThat(context).doesNotHaveBean(KeelsonClient.class));
    for (String name : List.of("keelson", "defaults")) {
      runner
          .withPropertyValues("management.health." + name + ".enabled=false")
          .run(context -> assertThat(context).doesNotHaveBean(HealthIndicator.class));
    }
  }

  @Test
  void applicationsOwnClientTakesPrecedence() {
    try (var own = KeelsonClient.connect(Applications.closedEndpoint())) {
      runner
          .withBean(KeelsonClient.class, () -> own)
          .run(context -> assertThat(context).getBean(KeelsonClient.class).isSameAs(own));
    }
  }

  @Test
  void healthIndicatorHasTheTypeOfBoot3WhereBoot4IsMissing() {
    runner
        .withClassLoader(new FilteredClassLoader("org.springframework.boot.health"))
        .run(
            context ->
                assertThat(context)
                    .hasSingleBean(org.springframework.boot.actuate.health.HealthIndicator.class));
  }

  @Test
  void locksAndALeaderCandidateStartWhileTheStoreIsDown() {
    runner
        .withPropertyValues("keelson.lock-registry.leader-role=poller")
        .run(
            context -> {
              assertThat(context).hasSingleBean(KeelsonLockProvider.class);
              assertThat(context).hasSingleBean(KeelsonLockRegistry.class);
              assertThat(context.getBean(LockRegistryLeaderInitiator.class).isRunning()).isTrue();
            });
  }

  @Test
  void locksAreLeftOutWithoutTheirLibraryIfDisabledOrIfTheApplicationHasItsOwn() {
    List.of(
            runner.withClassLoader(
                new FilteredClassLoader("net.javacrumbs", "org.springframework.integration")),
            runner.withPropertyValues(
                "keelson.shedlock.enabled=false", "keelson.lock-registry.enabled=false"),
            runner
                .withBean(LockProvider.class, () -> configuration -> Optional.empty())
                .withBean(DefaultLockRegistry.class))
        .forEach(
            variant ->
                variant.run(
                    context ->
                        assertThat(context)
                            .doesNotHaveBean(KeelsonLockProvider.class)
                            .doesNotHaveBean(NamedLocks.class)
                            .doesNotHaveBean(LockRegistryLeaderInitiator.class)));
  }

  @Test
  void closingTheContextClosesTheClient() {
    runner.run(
        context -> {
          var client = context.getBean(KeelsonClient.class);
          context.close();
          assertThatThrownBy(() -> client.kv().get("k")).hasMessageContaining("closed");
        });
  }

  @Test
  void ideMetadataDescribesExactlyTheAcceptedProperties() throws Exception {
    var properties = new JsonArray();
    for (var file :
        new PathMatchingResourcePatternResolver()
            .getResources("classpath*:META-INF/spring-configuration-metadata.json")) {
      var metadata = JsonParser.parseString(file.getContentAsString(StandardCharsets.UTF_8));
      properties.addAll(metadata.getAsJsonObject().getAsJsonArray("properties"));
    }

    assertThat(properties.asList())
        .filteredOn(property -> property.getAsJsonObject().has("description"))
        .map(property -> property.getAsJsonObject().get("name").getAsString())
        .filteredOn(name -> name.startsWith("keelson."))
        .containsExactlyInAnyOrderElementsOf(PropertyChecks.NAMES);
  }
}
