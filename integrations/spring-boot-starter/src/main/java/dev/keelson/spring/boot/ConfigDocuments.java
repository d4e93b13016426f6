package dev.keelson.spring.boot;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.keelson.api.keys.DisplayText;
import dev.keelson.client.KeyValue;
import dev.keelson.spring.boot.KeelsonProperties.Config.Format;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.boot.cloud.CloudPlatform;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.env.PropertiesPropertySourceLoader;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.Environment;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.ByteArrayResource;

/** Parses a YAML or properties document from the store with Boot's own loaders. */
final class ConfigDocuments {
  private static final String NAME = "[\\w.\\[\\]'\"-]+[ \\t]*";
  private static final Pattern YAML_LINE = Pattern.compile("---|%YAML|" + NAME + ":(\\s|$)");
  private static final Pattern PROPERTIES_LINE = Pattern.compile(NAME + "=");
  private static final Pattern BASE64 = Pattern.compile("[\\w+/-]+={1,2}\\s*");
  private static final Pattern POSITION =
      Pattern.compile("(?s).*in 'reader', (line \\d+, column \\d+).*");
  private static final int MAX_ASCII = 0x7f;

  private ConfigDocuments() {}

  /** Whether the value has several lines, and yet {@code AUTO} does not read it as a document. */
  static boolean isSkipped(KeyValue stored, Format configured) {
    return configured == Format.AUTO
        && lines(text(stored)).count() > 1
        && detect(text(stored)) == Format.KEY_VALUE;
  }

  private static String text(KeyValue stored) {
    return stored.text().replaceFirst("^\\x{feff}", "");
  }

  /** Without empty lines and comments. */
  private static Stream<String> lines(String text) {
    return text.lines().map(String::strip).filter(line -> !line.matches("([#!].*)?"));
  }

  /**
   * Returns the parts that apply to the active profiles. A later part takes precedence.
   *
   * @throws KeelsonConfigurationException if the document is invalid
   */
  static List<Map<String, Object>> parse(
      KeyValue stored, Format configured, Environment environment) {
    String text = text(stored);
    Format format =
        switch (configured) {
          case AUTO -> detect(text);
          case FILES ->
              stored.key().utf8().endsWith(".properties") ? Format.PROPERTIES : Format.YAML;
          default -> configured;
        };
    if (format == Format.KEY_VALUE) {
      return List.of();
    }
    if (!stored.value().toByteString().isValidUtf8()) {
      throw invalid(stored, "UTF-8");
    }
    try {
      var parts =
          format == Format.YAML
              ? new YamlPropertySourceLoader().load("yaml", resource(text))
              : new PropertiesPropertySourceLoader().load("properties", resource(escape(text)));
      // Boot binds a text without any "name: value", such as "a:1", to the property "document".
      if (format == Format.YAML
          && !text.contains("document")
          && parts.stream()
              .anyMatch(
                  part ->
                      part.containsProperty("document") || part.containsProperty("document[0]"))) {
        throw new IOException("the document is not a map");
      }
      return parts.stream()
          .filter(part -> isActive(part, environment))
          .map(ConfigDocuments::values)
          .toList();
    } catch (IOException | RuntimeException e) {
      // The parser's message quotes the document, which may hold passwords.
      var position = POSITION.matcher(String.valueOf(e.getMessage()));
      throw invalid(
          stored,
          (format == Format.YAML ? "YAML" : "properties text")
              + (position.matches() ? " at " + position.group(1) : ""));
    }
  }

  private static KeelsonConfigurationException invalid(KeyValue stored, String expected) {
    return new KeelsonConfigurationException(
        "The key " + DisplayText.line(stored.key().toString()) + " is not valid " + expected,
        "Correct it, or check keelson.config.format");
  }

  private static Format detect(String text) {
    String first = lines(text).findFirst().orElse("");
    if (YAML_LINE.matcher(first).lookingAt()) {
      return Format.YAML;
    }
    return PROPERTIES_LINE.matcher(first).lookingAt() && !BASE64.matcher(text).matches()
        ? Format.PROPERTIES
        : Format.KEY_VALUE;
  }

  /** Boot reads properties as ISO 8859-1. */
  private static String escape(String text) {
    return text.chars()
        .mapToObj(unit -> unit > MAX_ASCII ? "\\u%04x".formatted(unit) : Character.toString(unit))
        .collect(Collectors.joining());
  }

  private static ByteArrayResource resource(String text) {
    return new ByteArrayResource(text.getBytes(UTF_8));
  }

  private static boolean isActive(PropertySource<?> part, Environment environment) {
    var binder = new Binder(ConfigurationPropertySources.from(List.<PropertySource<?>>of(part)));
    var profiles =
        binder
            .bind("spring.config.activate.on-profile", String[].class)
            .orElseGet(
                () ->
                    binder.bind("spring.profiles", String[].class).orElseGet(() -> new String[0]));
    var platform = binder.bind("spring.config.activate.on-cloud-platform", CloudPlatform.class);
    return (profiles.length == 0 || environment.matchesProfiles(profiles))
        && (!platform.isBound()
            || platform.get()
                == Objects.requireNonNullElse(
                    CloudPlatform.getActive(environment), CloudPlatform.NONE));
  }

  private static Map<String, Object> values(PropertySource<?> part) {
    var values = new LinkedHashMap<String, Object>();
    for (String name : ((EnumerablePropertySource<?>) part).getPropertyNames()) {
      values.put(name, Objects.requireNonNullElse(part.getProperty(name), ""));
    }
    return values;
  }
}
