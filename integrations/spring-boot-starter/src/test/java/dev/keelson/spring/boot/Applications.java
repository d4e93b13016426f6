package dev.keelson.spring.boot;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.Banner;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;

/** Starts small applications with the starter. */
final class Applications {
  static final AutoConfigurations KEELSON =
      AutoConfigurations.of(
          SslAutoConfiguration.class,
          KeelsonAutoConfiguration.class,
          KeelsonHealthAutoConfiguration.class,
          KeelsonLocksAutoConfiguration.class);

  /** Bound but not listening, so that no member of a parallel test can take the port. */
  private static final Socket RESERVED = reservePort();

  private Applications() {}

  @Configuration(proxyBeanMethods = false)
  @ImportAutoConfiguration({SslAutoConfiguration.class, KeelsonAutoConfiguration.class})
  static class Minimal {}

  /** Generous, for a busy machine. */
  private static String[] timeouts() {
    return new String[] {
      "keelson.health.timeout=60s", "keelson.config.timeout=60s", "keelson.call-timeout=60s"
    };
  }

  static ApplicationContextRunner runner(String endpoints) {
    return new ApplicationContextRunner()
        .withConfiguration(KEELSON)
        .withPropertyValues(timeouts())
        .withPropertyValues("keelson.endpoints=" + endpoints);
  }

  /** Runs a whole {@code SpringApplication}, which imports need. */
  static ConfigurableApplicationContext start(Class<?> source, String... properties) {
    return new SpringApplicationBuilder(source)
        .bannerMode(Banner.Mode.OFF)
        .registerShutdownHook(false)
        .properties(timeouts())
        .run(Stream.of(properties).map("--"::concat).toArray(String[]::new));
  }

  static ConditionFactory await() {
    return Awaitility.await().pollInterval(Duration.ofMillis(10)).atMost(Duration.ofMinutes(2));
  }

  static String closedEndpoint() {
    return "127.0.0.1:" + RESERVED.getLocalPort();
  }

  private static Socket reservePort() {
    try {
      var socket = new Socket();
      socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      return socket;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static String stackTrace(@Nullable Throwable failure) {
    var text = new StringWriter();
    requireNonNull(failure, "the application started").printStackTrace(new PrintWriter(text));
    return text.toString();
  }
}
