package dev.keelson.spring.boot;

import dev.keelson.client.Bytes;
import dev.keelson.client.Get;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.KeyValue;
import dev.keelson.client.Txn;
import dev.keelson.client.TxnResult;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;

/** The property sources of all {@code keelson:} imports in an environment. Not thread-safe. */
final class ImportedConfig {
  private final ConfigurableEnvironment environment;

  /** The keys of one import. An update replaces the whole source, because Boot caches names. */
  static final class Source extends MapPropertySource {
    private final ConfigImport location;
    private final long revision;

    Source(ConfigImport location, long revision, Map<String, Object> properties) {
      super(location.toString(), properties);
      this.location = location;
      this.revision = revision;
    }
  }

  ImportedConfig(ConfigurableEnvironment environment) {
    this.environment = environment;
  }

  /** Replaces the marker of each import with an empty source. */
  void adoptMarkers() {
    var all = environment.getPropertySources();
    for (var source : all) {
      if (source instanceof ConfigImport.Marker marker) {
        all.replace(marker.getName(), new Source(marker.getSource(), 0, Map.of()));
      }
    }
  }

  List<ConfigImport> locations() {
    return sources().stream().map(source -> source.location).toList();
  }

  /** Returns the required imports that have no keys. */
  List<ConfigImport> missing() {
    return sources().stream()
        .filter(source -> source.location.isRequired() && source.getSource().isEmpty())
        .map(source -> source.location)
        .toList();
  }

  /** Returns the revision of the last read, or 0 if there was none. */
  long revision() {
    return sources().stream().mapToLong(source -> source.revision).min().orElse(0);
  }

  List<String> prefixes() {
    return locations().stream().flatMap(this::prefixes).distinct().toList();
  }

  /** Reads all imports at one revision, and returns the names of the properties that changed. */
  Set<String> read(KeelsonClient client) {
    var reads = new LinkedHashMap<String, Get>();
    prefixes().forEach(prefix -> reads.put(prefix, Get.prefix(prefix)));
    TxnResult result = client.kv().run(Txn.of(reads.values().toArray(Get[]::new)));
    var changed = new TreeSet<String>();
    for (Source before : sources()) {
      var properties = new LinkedHashMap<String, Object>();
      for (String prefix : prefixes(before.location).toList()) {
        for (KeyValue entry : result.of(Objects.requireNonNull(reads.get(prefix))).keyValues()) {
          String name = entry.key().from(Bytes.of(prefix).size()).utf8().replace('/', '.');
          if (!name.isEmpty()) {
            properties.put(name, entry.text());
          }
        }
      }
      Stream.concat(properties.keySet().stream(), before.getSource().keySet().stream())
          .filter(name -> !Objects.equals(properties.get(name), before.getProperty(name)))
          .forEach(changed::add);
      environment
          .getPropertySources()
          .replace(before.getName(), new Source(before.location, result.revision(), properties));
    }
    return changed;
  }

  /** A later prefix takes precedence. */
  private Stream<String> prefixes(ConfigImport location) {
    String[] profiles = environment.getActiveProfiles();
    return Stream.concat(Stream.of(location.prefix()), Stream.of(profiles).map(location::prefix));
  }

  private List<Source> sources() {
    var sources = new ArrayList<Source>();
    for (var candidate : environment.getPropertySources()) {
      if (candidate instanceof Source source) {
        sources.add(source);
      }
    }
    return sources;
  }
}
