package dev.keelson.spring.boot;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.config.ConfigData;
import org.springframework.boot.context.config.ConfigDataLoader;
import org.springframework.boot.context.config.ConfigDataLoaderContext;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.config.ConfigDataLocationResolver;
import org.springframework.boot.context.config.ConfigDataLocationResolverContext;
import org.springframework.boot.context.config.ConfigDataResource;
import org.springframework.core.env.PropertySource;

/**
 * One {@code keelson:PREFIX} in {@code spring.config.import}.
 *
 * <p>Loading it only marks its position among the property sources, and {@link ConfigPreloader}
 * reads the keys afterwards. While Boot resolves an import, it has not yet loaded the profile files
 * and mounted secrets that may hold the endpoints and the password.
 */
final class ConfigImport extends ConfigDataResource {
  private static final String SCHEME = "keelson:";

  /** Ends with a slash. */
  private final String prefix;

  private final boolean mayBeMissing;

  private ConfigImport(String prefix, boolean mayBeMissing) {
    super(mayBeMissing);
    this.prefix = prefix;
    this.mayBeMissing = mayBeMissing;
  }

  boolean isRequired() {
    return !mayBeMissing;
  }

  String prefix() {
    return prefix;
  }

  String prefix(String profile) {
    return prefix.substring(0, prefix.length() - 1) + "," + profile + "/";
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof ConfigImport that && prefix.equals(that.prefix);
  }

  @Override
  public int hashCode() {
    return prefix.hashCode();
  }

  @Override
  public String toString() {
    return SCHEME + prefix;
  }

  /**
   * Has no properties. Its name differs from that of the source that replaces it, so that Spring
   * Cloud's refresh, which loads all imports again, leaves that source in place.
   */
  static final class Marker extends PropertySource<ConfigImport> {
    Marker(ConfigImport location) {
      super("import of " + location, location);
    }

    @Override
    public @Nullable Object getProperty(String name) {
      return null;
    }
  }

  /** Recognizes and checks the location. */
  static final class Resolver implements ConfigDataLocationResolver<ConfigImport> {
    @Override
    public boolean isResolvable(
        ConfigDataLocationResolverContext context, ConfigDataLocation location) {
      return location.hasPrefix(SCHEME);
    }

    @Override
    public List<ConfigImport> resolve(
        ConfigDataLocationResolverContext context, ConfigDataLocation location) {
      String prefix = location.getNonPrefixedValue(SCHEME).strip();
      if (prefix.isEmpty() || prefix.startsWith("//") || prefix.contains(";")) {
        throw new KeelsonConfigurationException(
            "spring.config.import expects one key prefix after 'keelson:'",
            "Use the form keelson:config/shop/, separate imports with commas, and set the"
                + " addresses in keelson.endpoints");
      }
      return List.of(
          new ConfigImport(prefix.endsWith("/") ? prefix : prefix + "/", location.isOptional()));
    }
  }

  /** Returns the marker. */
  static final class Loader implements ConfigDataLoader<ConfigImport> {
    @Override
    public ConfigData load(ConfigDataLoaderContext context, ConfigImport location) {
      return new ConfigData(List.of(new Marker(location)));
    }
  }
}
