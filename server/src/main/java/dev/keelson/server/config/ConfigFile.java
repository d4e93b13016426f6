package dev.keelson.server.config;

import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.DumperOptions;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.representer.Representer;
import org.yaml.snakeyaml.resolver.Resolver;

/**
 * Reads settings from YAML or JSON: flag names without dashes, each with a scalar or a list of
 * scalars. Flags for TLS may also be in sections, as in etcd's files.
 */
final class ConfigFile {
  /** Flags with a duration whose key in etcd's file has a number of nanoseconds. */
  private static final Set<Flag> TIMES =
      EnumSet.of(
          Flag.WATCH_PROGRESS_NOTIFY_INTERVAL,
          Flag.GRPC_KEEPALIVE_MIN_TIME,
          Flag.GRPC_KEEPALIVE_INTERVAL,
          Flag.GRPC_KEEPALIVE_TIMEOUT,
          Flag.WARNING_APPLY_DURATION,
          Flag.WARNING_UNARY_REQUEST_DURATION);

  /** Enough to share a section or a list, and too few to expand a small file into a huge one. */
  private static final int MAX_ALIASES = 8;

  /** An alias can make a section contain itself. */
  private static final int MAX_DEPTH = 4;

  private final Dialect dialect;
  private final String fileName;
  private final IgnoredSettings ignored;
  private final Map<Flag, Settings.Given> given = new EnumMap<>(Flag.class);
  private final Map<Flag, Settings.Given> byFormerName = new EnumMap<>(Flag.class);

  private ConfigFile(Dialect dialect, String fileName, IgnoredSettings ignored) {
    this.dialect = dialect;
    this.fileName = fileName;
    this.ignored = ignored;
  }

  /**
   * Parses the text of a file.
   *
   * @param ignored collects etcd's settings that are accepted without effect
   */
  static Settings parse(Dialect dialect, String fileName, String text, IgnoredSettings ignored)
      throws ConfigException {
    var file = new ConfigFile(dialect, fileName, ignored);
    for (Map.Entry<?, ?> entry : file.mapping(text).entrySet()) {
      file.read(String.valueOf(entry.getKey()), entry.getValue());
    }
    return new Settings(file.given).over(new Settings(file.byFormerName));
  }

  /**
   * Reads a key, or all keys of a section.
   *
   * @param key after the sections that it is in, separated by points
   */
  private void read(String key, @Nullable Object value) throws ConfigException {
    // etcd parses its file as JSON, with keys in any case.
    String path = key.toLowerCase(Locale.ROOT);
    boolean inSection = path.contains(".") || FileKey.isSection(path);
    if (inSection && value instanceof Map<?, ?> section) {
      if (path.chars().filter(letter -> letter == '.').count() > MAX_DEPTH) {
        throw refuse("'" + key + "' is nested too deeply");
      }
      for (Map.Entry<?, ?> entry : section.entrySet()) {
        read(key + "." + entry.getKey(), entry.getValue());
      }
      return;
    }
    var flag = FileKey.flagName(path).flatMap(Flag::named);
    var renamed = FormerName.flag(dialect, path);
    if (flag.isPresent()) {
      set(given, flag.get(), key, value);
    } else if (renamed.isPresent()) {
      set(byFormerName, renamed.get(), key, value);
    } else {
      readEtcds(key, path, value);
    }
  }

  private void set(Map<Flag, Settings.Given> into, Flag flag, String key, @Nullable Object value)
      throws ConfigException {
    if (flag.isCommandLineOnly() || flag == Flag.CONFIG_FILE) {
      if (dialect == Dialect.ETCD) {
        ignored.addUnknown(key);
        return;
      }
      throw refuse("'" + key + "' cannot be set in the file");
    }
    String text = scalar(key, value);
    if (text.isEmpty()) {
      return;
    }
    var former = into.put(flag, new Settings.Given(withUnit(flag, text), fileName + ": " + key));
    if (former != null) {
      throw refuse("'" + key + "' is specified more than once");
    }
  }

  /** Adds the unit to a time. */
  private static String withUnit(Flag flag, String text) {
    var nanos = WholeNumber.parse(text);
    return TIMES.contains(flag) && nanos.isPresent() ? nanos.getAsLong() + "ns" : text;
  }

  /** Reads a setting that only etcd has. In a section all is off or empty by default. */
  private void readEtcds(String key, String path, @Nullable Object value) throws ConfigException {
    var etcds = FileKey.flagName(path).flatMap(EtcdFlag::named);
    boolean inSection = path.contains(".") || FileKey.isSection(path);
    if (etcds.isEmpty() && dialect == Dialect.ETCD) {
      ignored.addUnknown(key);
      return;
    }
    if (etcds.isEmpty() && !inSection) {
      String nearest =
          FlagSuggestion.advice(FormerName.today(path).orElse(path), Flag.visibleNames());
      throw refuse("unknown key '" + key + "'" + nearest);
    }
    String text = scalar(key, value);
    String flagName = FileKey.flagName(path).orElse(path);
    var refusal = dialect.refusal(etcds.orElse(EtcdFlag.OFF), text);
    if (refusal.isPresent()) {
      throw refuse("'" + key + "' " + refusal.get());
    }
    if (!text.isBlank()) {
      ignored.add(key, flagName, text);
    }
  }

  private Map<?, ?> mapping(String text) throws ConfigException {
    var options = new LoaderOptions();
    options.setAllowDuplicateKeys(dialect == Dialect.ETCD); // etcd takes the last
    options.setWarnOnDuplicateKeys(false);
    options.setMaxAliasesForCollections(dialect == Dialect.ETCD ? MAX_ALIASES : 0);
    Object document;
    try {
      document = yaml(options).load(YamlText.withSpaces(text));
    } catch (MarkedYAMLException e) {
      var mark = e.getProblemMark();
      String where = mark == null ? "" : " line " + (mark.getLine() + 1);
      throw ConfigException.invalid(
          "--config-file=" + fileName + where + ": invalid YAML: " + oneLine(e.getProblem()));
    } catch (YAMLException e) {
      throw refuse("invalid YAML: " + oneLine(e.getMessage()));
    }
    return switch (document) {
      case null -> Map.of();
      case Map<?, ?> map -> map;
      default -> throw refuse("must be a mapping, one 'flag: value' on each line");
    };
  }

  private static Yaml yaml(LoaderOptions options) {
    var dumping = new DumperOptions();
    return new Yaml(
        new SafeConstructor(options), new Representer(dumping), dumping, options, new TextOnly());
  }

  private static String oneLine(@Nullable String text) {
    return text == null ? "cause unknown" : text.replaceAll("\\s+", " ").strip();
  }

  /** The value as text; empty if it is null. */
  private String scalar(String key, @Nullable Object value) throws ConfigException {
    return switch (value) {
      case null -> "";
      case String text -> text;
      case List<?> list
          when list.stream().allMatch(each -> each == null || each instanceof String) ->
          list.stream()
              .filter(Objects::nonNull)
              .map(String::valueOf)
              .collect(Collectors.joining(","));
      default -> throw refuse("'" + key + "' must be a single value or a list");
    };
  }

  private ConfigException refuse(String reason) {
    return ConfigException.invalid("--config-file=" + fileName + ": " + reason);
  }

  /**
   * Keeps every scalar as text: YAML would read a name such as 010 as the number 8. Only unquoted
   * {@code null} and {@code ~} mean no value.
   */
  private static final class TextOnly extends Resolver {
    @Override
    protected void addImplicitResolvers() {
      addImplicitResolver(Tag.NULL, NULL, "~nN");
      addImplicitResolver(Tag.NULL, EMPTY, null);
      addImplicitResolver(Tag.MERGE, MERGE, "<");
    }
  }
}
