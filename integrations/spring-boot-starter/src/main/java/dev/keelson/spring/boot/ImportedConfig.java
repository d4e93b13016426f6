package dev.keelson.spring.boot;

import dev.keelson.api.keys.DisplayText;
import dev.keelson.client.Bytes;
import dev.keelson.client.Get;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.KeyPermission;
import dev.keelson.client.KeyRange;
import dev.keelson.client.KeyValue;
import dev.keelson.client.Txn;
import dev.keelson.client.TxnResult;
import dev.keelson.spring.boot.KeelsonProperties.Config.Format;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;

/** The property sources of all {@code keelson:} imports in an environment. Not thread-safe. */
final class ImportedConfig {
  private final ConfigurableEnvironment environment;
  private final KeelsonProperties.Config settings;

  private record Property(String source, String name, Object value) {}

  /** The keys of one import. An update replaces the whole source, because Boot caches names. */
  static final class Source extends MapPropertySource {
    private final ConfigImport location;
    private final long revision;

    private final boolean hasKeys;

    /** The parts of each document, by its key. A later one takes precedence. */
    private final Map<Bytes, List<Map<String, Object>>> documents;

    Source(
        ConfigImport location,
        long revision,
        boolean hasKeys,
        Map<String, Object> properties,
        Map<Bytes, List<Map<String, Object>>> documents) {
      super(location.toString(), properties);
      this.location = location;
      this.revision = revision;
      this.hasKeys = hasKeys;
      this.documents = documents;
    }

    /** Separate sources, so that Boot matches relaxed names, and replaces lists as a whole. */
    List<MapPropertySource> documentSources() {
      var all = new ArrayList<MapPropertySource>();
      documents.forEach(
          (key, parts) -> {
            for (int i = 0; i < parts.size(); i++) {
              all.add(new MapPropertySource(getName() + " " + key + " #" + i, parts.get(i)));
            }
          });
      return all;
    }

    /** Each property of the keys and of each document, with the name of its source. */
    private Set<Property> properties() {
      var all = new HashSet<Property>();
      Stream.concat(Stream.of(this), documentSources().stream())
          .forEach(
              part ->
                  part.getSource()
                      .forEach(
                          (property, value) ->
                              all.add(new Property(part.getName(), property, value))));
      return all;
    }
  }

  ImportedConfig(ConfigurableEnvironment environment) {
    this.environment = environment;
    this.settings =
        Binder.get(environment).bindOrCreate("keelson.config", KeelsonProperties.Config.class);
  }

  /** Replaces the marker of each import with an empty source. */
  void adoptMarkers() {
    var all = environment.getPropertySources();
    for (var source : all) {
      if (source instanceof ConfigImport.Marker marker) {
        all.replace(marker.getName(), new Source(marker.getSource(), 0, false, Map.of(), Map.of()));
      }
    }
  }

  List<ConfigImport> locations() {
    return sources().stream().map(source -> source.location).toList();
  }

  /** Returns the required imports that have no keys. */
  List<ConfigImport> missing() {
    return sources().stream()
        .filter(source -> source.location.isRequired() && !source.hasKeys)
        .map(source -> source.location)
        .toList();
  }

  /** Returns the revision of the last read, or 0 if there was none. */
  long revision() {
    return sources().stream().mapToLong(source -> source.revision).min().orElse(0);
  }

  private List<String> prefixes() {
    return locations().stream().flatMap(this::prefixes).distinct().toList();
  }

  /** All keys that a read depends on. */
  List<KeyRange> ranges() {
    return Stream.concat(
            prefixes().stream().map(KeyRange::prefix),
            locations().stream().flatMap(this::files).map(KeyRange::single))
        .distinct()
        .toList();
  }

  /**
   * Reads all imports at one revision, and returns the names of the properties that changed.
   *
   * @param onInvalid is told of each invalid document, whose previous properties remain
   * @param onSkipped gets a warning for each new value that may be an unrecognized document
   */
  Set<String> read(
      KeelsonClient client,
      Consumer<KeelsonConfigurationException> onInvalid,
      Consumer<String> onSkipped) {
    var reads = new LinkedHashMap<KeyRange, Get>();
    ranges().forEach(range -> reads.put(range, Get.range(range)));
    TxnResult result =
        KeyPermission.read(client, reads.keySet().toArray(KeyRange[]::new))
            .require(() -> client.kv().run(Txn.of(reads.values().toArray(Get[]::new))));
    Function<KeyRange, List<KeyValue>> found =
        range -> result.of(Objects.requireNonNull(reads.get(range))).keyValues();
    var changed = new TreeSet<String>();
    for (Source before : sources()) {
      Source after = next(before, result.revision(), found, onInvalid, onSkipped);
      var was = before.properties();
      var now = after.properties();
      Stream.concat(was.stream(), now.stream())
          .filter(property -> was.contains(property) != now.contains(property))
          .forEach(property -> changed.add(property.name));
      replace(before, after);
    }
    return changed;
  }

  private Source next(
      Source before,
      long revision,
      Function<KeyRange, List<KeyValue>> found,
      Consumer<KeelsonConfigurationException> onInvalid,
      Consumer<String> onSkipped) {
    var properties = new LinkedHashMap<String, Object>();
    var stored = new ArrayList<KeyValue>();
    files(before.location).map(KeyRange::single).map(found).forEach(stored::addAll);
    boolean hasKeys = !stored.isEmpty();
    for (String prefix : prefixes(before.location).toList()) {
      for (KeyValue entry : found.apply(KeyRange.prefix(prefix))) {
        String path = entry.key().from(Bytes.of(prefix).size()).utf8();
        hasKeys |= !path.isEmpty();
        // Consul stores a folder as an empty key, which would hide the list below it.
        if (!path.isEmpty() && !(path.endsWith("/") && entry.value().isEmpty())) {
          properties.put(path.replace('/', '.'), entry.text());
        }
        if (path.equals(settings.getDataKey()) && settings.getFormat() != Format.FILES) {
          stored.add(entry);
        }
      }
    }
    var documents = new LinkedHashMap<Bytes, List<Map<String, Object>>>();
    for (KeyValue document : stored) {
      var parts = before.documents.getOrDefault(document.key(), List.of());
      try {
        if (!ConfigDocuments.isSkipped(document, settings.getFormat())) {
          parts = ConfigDocuments.parse(document, settings.getFormat(), environment);
        } else if (document.modRevision() > before.revision) {
          onSkipped.accept(
              "The key "
                  + DisplayText.line(document.key().toString())
                  + " is not read as a document, because its first line does not start with"
                  + " 'name: ', 'name=' or '---'. Check that line for invisible characters, or set"
                  + " keelson.config.format.");
        }
      } catch (KeelsonConfigurationException e) {
        onInvalid.accept(e);
      }
      documents.put(document.key(), parts);
    }
    return new Source(before.location, revision, hasKeys, properties, documents);
  }

  /** Adds before it removes, so that a reader never misses a property that stays. */
  private void replace(Source before, Source after) {
    var all = environment.getPropertySources();
    all.replace(before.getName(), after);
    var documents = after.documentSources();
    String higher = after.getName();
    if (settings.getFormat() == Format.AUTO) {
      // A document that was only detected must not override what the application already binds.
      higher = "defaults of " + after.getName();
      if (!all.contains(higher)) {
        all.addLast(new MapPropertySource(higher, Map.of()));
      }
    }
    for (int i = documents.size() - 1; i >= 0; i--) {
      var document = documents.get(i);
      if (all.contains(document.getName())) {
        all.replace(document.getName(), document);
      } else {
        all.addAfter(higher, document);
      }
      higher = document.getName();
    }
    before.documentSources().stream()
        .filter(old -> !documents.contains(old))
        .forEach(old -> all.remove(old.getName()));
  }

  /** The keys of the format FILES. A later one takes precedence. */
  private Stream<String> files(ConfigImport location) {
    if (settings.getFormat() != Format.FILES) {
      return Stream.empty();
    }
    String base = location.prefix().substring(0, location.prefix().length() - 1);
    return Stream.concat(
            Stream.of(base),
            Stream.of(environment.getActiveProfiles()).map(profile -> base + "-" + profile))
        .flatMap(name -> Stream.of(".yml", ".yaml", ".properties").map(name::concat));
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
