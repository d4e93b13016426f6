package dev.keelson.server.backup.s3;

import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import software.amazon.awssdk.profiles.Profile;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.profiles.ProfileFileSupplier;

/**
 * Finds settings where the AWS CLI finds them, and in the same order. The SDK for Java ignores
 * several of them. Methods throw {@link IllegalArgumentException} for an invalid setting.
 */
final class S3Settings {
  /** The SDK's system properties take precedence over the variables that they stand for. */
  private static final Map<String, String> PROPERTIES =
      Map.of(
          "aws.region", "AWS_REGION",
          "aws.profile", "AWS_PROFILE",
          "aws.configFile", "AWS_CONFIG_FILE",
          "aws.sharedCredentialsFile", "AWS_SHARED_CREDENTIALS_FILE",
          "aws.endpointUrl", "AWS_ENDPOINT_URL",
          "aws.endpointUrlS3", "AWS_ENDPOINT_URL_S3");

  private final Map<String, String> environment;
  private final ProfileFileSupplier files;

  /** A value, and the name under which the user has set it. */
  record Setting(String name, String value) {
    IllegalArgumentException invalid(String reason) {
      return new IllegalArgumentException(name + "=" + value + ": " + reason);
    }
  }

  S3Settings(Map<String, String> environment) {
    this.environment = Map.copyOf(environment);
    var found = new ArrayList<ProfileFileSupplier>();
    file("AWS_SHARED_CREDENTIALS_FILE", "credentials", ProfileFile.Type.CREDENTIALS)
        .ifPresent(found::add);
    file("AWS_CONFIG_FILE", "config", ProfileFile.Type.CONFIGURATION).ifPresent(found::add);
    this.files =
        found.isEmpty()
            ? ProfileFileSupplier.fixedProfileFile(ProfileFile.aggregator().build())
            : ProfileFileSupplier.aggregate(found.toArray(ProfileFileSupplier[]::new));
  }

  static S3Settings ofProcess() {
    var environment = new HashMap<>(System.getenv());
    PROPERTIES.forEach(
        (property, variable) ->
            Optional.ofNullable(System.getProperty(property))
                .ifPresent(value -> environment.put(variable, value)));
    return new S3Settings(environment);
  }

  private Optional<ProfileFileSupplier> file(String variable, String name, ProfileFile.Type type) {
    Path path = path(variable(variable).map(Setting::value).orElse("~/.aws/" + name));
    return Files.isRegularFile(path) && Files.isReadable(path)
        ? Optional.of(ProfileFileSupplier.reloadWhenModified(path, type))
        : Optional.empty();
  }

  Path path(String text) {
    String home = variable("HOME").map(Setting::value).orElse(System.getProperty("user.home"));
    return text.startsWith("~/") ? Path.of(home, text.substring(2)) : Path.of(text);
  }

  Map<String, String> environment() {
    return environment;
  }

  /** The shared files, reloaded when they change. */
  ProfileFileSupplier files() {
    return files;
  }

  String profileName() {
    var named = variable("AWS_PROFILE").or(() -> variable("AWS_DEFAULT_PROFILE"));
    String name = named.map(Setting::value).orElse("default");
    if (!name.equals("default") && files.get().profile(name).isEmpty()) {
      throw named.orElseThrow().invalid("the AWS config and credentials files lack this profile");
    }
    return name;
  }

  Optional<String> region() {
    return variable("AWS_REGION")
        .or(() -> variable("AWS_DEFAULT_REGION"))
        .or(() -> inProfile("region"))
        .map(Setting::value);
  }

  /** Empty for AWS itself. */
  Optional<URI> endpoint() {
    boolean ignored =
        variable("AWS_IGNORE_CONFIGURED_ENDPOINT_URLS")
            .or(() -> inProfile("ignore_configured_endpoint_urls"))
            .filter(setting -> Boolean.parseBoolean(setting.value))
            .isPresent();
    if (ignored) {
      return Optional.empty();
    }
    return variable("AWS_ENDPOINT_URL_S3")
        .or(() -> variable("AWS_ENDPOINT_URL"))
        .or(() -> inProfile("services").flatMap(this::serviceEndpoint))
        .or(() -> inProfile("endpoint_url"))
        .map(S3Settings::url);
  }

  private Optional<Setting> serviceEndpoint(Setting services) {
    var section =
        files
            .get()
            .getSection("services", services.value)
            .orElseThrow(() -> services.invalid("the AWS config file lacks this section"));
    return property(section, "s3.endpoint_url");
  }

  private static URI url(Setting setting) {
    try {
      var url = new URI(setting.value);
      if (setting.value.matches("(?i)https?://.*") && url.getHost() != null) {
        return url;
      }
    } catch (URISyntaxException e) {
      throw setting.invalid("is not a URL: " + e.getReason());
    }
    throw setting.invalid("must be http:// or https://, followed by a valid host name");
  }

  /** Whether the bucket goes into the path of a URL, rather than into its host name. */
  boolean isPathStyle() {
    var style = inProfile("s3.addressing_style");
    return switch (style.map(Setting::value).orElse("auto")) {
      case "path" -> true;
      case "virtual" -> false;
      case "auto" -> endpoint().isPresent();
      default -> throw style.orElseThrow().invalid("must be path, virtual or auto");
    };
  }

  /** The file with the only CAs to trust; empty for those of the system. */
  Optional<Setting> caBundle() {
    return variable("AWS_CA_BUNDLE")
        .or(() -> inProfile("ca_bundle"))
        .or(() -> variable("REQUESTS_CA_BUNDLE"));
  }

  /** An empty variable counts as unset. */
  Optional<Setting> variable(String name) {
    return setting(name, Optional.ofNullable(environment.get(name)));
  }

  private Optional<Setting> inProfile(String name) {
    return files.get().profile(profileName()).flatMap(profile -> property(profile, name));
  }

  private static Optional<Setting> property(Profile section, String name) {
    return setting(name + " in [" + section.name() + "]", section.property(name));
  }

  private static Optional<Setting> setting(String name, Optional<String> value) {
    return value.map(String::strip).filter(text -> !text.isEmpty()).map(v -> new Setting(name, v));
  }
}
