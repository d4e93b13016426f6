package dev.keelson.server.config;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import dev.keelson.server.config.LogSetting.Output;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Builds the setting of the log from flags. */
record LogBuilder(TypedSettings typed) {
  private static final long MEBIBYTE = 1L << 20;
  private static final int DEFAULT_MEBIBYTES = 100;
  static final Set<String> ROTATION_KEYS =
      Set.of("maxsize", "maxage", "maxbackups", "localtime", "compress");

  LogSetting log() throws ConfigException {
    var outputs = outputs();
    Optional<LogSetting.Rotation> rotation = Optional.empty();
    if (typed.isOn(Flag.ENABLE_LOG_ROTATION)) {
      if (outputs.stream().filter(Output.ToFile.class::isInstance).count() != 1) {
        throw typed.refuse(Flag.LOG_OUTPUTS, "must be a single file with --enable-log-rotation");
      }
      rotation = Optional.of(rotation());
    }
    return new LogSetting(level(), format(), outputs, rotation, audit(outputs));
  }

  private Optional<LogSetting.Audit> audit(List<Output> outputs) throws ConfigException {
    String name = typed.stripped(Flag.AUDIT_LOG);
    var prefixes = typed.list(Flag.AUDIT_LOG_READS);
    if (name.isEmpty()) {
      if (!prefixes.isEmpty()) {
        throw typed.refuse(Flag.AUDIT_LOG_READS, "requires --audit-log");
      }
      return Optional.empty();
    }
    if (Set.of("stdout", "-", "/dev/stdout").contains(name)) {
      return Optional.of(new LogSetting.Audit(Optional.empty(), prefixes));
    }
    var file = typed.path(Flag.AUDIT_LOG, name);
    if (name.equals("stderr") || outputs.contains(new Output.ToFile(file))) {
      throw typed.refuse(Flag.AUDIT_LOG, "must be 'stdout' or a file of its own");
    }
    return Optional.of(new LogSetting.Audit(Optional.of(file), prefixes));
  }

  private ServerConfig.LogLevel level() throws ConfigException {
    return switch (typed.word(Flag.LOG_LEVEL)) {
      case "debug" -> ServerConfig.LogLevel.DEBUG;
      case "info" -> ServerConfig.LogLevel.INFO;
      case "warn", "warning" -> ServerConfig.LogLevel.WARN;
      // etcd's two levels above error end the process; here they mean error.
      case "error", "panic", "fatal" -> ServerConfig.LogLevel.ERROR;
      default -> throw typed.refuse(Flag.LOG_LEVEL, "must be 'debug', 'info', 'warn' or 'error'");
    };
  }

  private LogSetting.Format format() throws ConfigException {
    return switch (typed.word(Flag.LOG_FORMAT)) {
      case "console", "" -> LogSetting.Format.CONSOLE;
      case "json" -> LogSetting.Format.JSON;
      default -> throw typed.refuse(Flag.LOG_FORMAT, "must be 'console' or 'json'");
    };
  }

  private List<Output> outputs() throws ConfigException {
    var outputs = new ArrayList<Output>();
    for (String name : typed.list(Flag.LOG_OUTPUTS)) {
      Output output =
          switch (name) {
            // The journal takes what a service writes there.
            case "default", "stderr", "systemd/journal" -> new Output.StandardError();
            case "stdout" -> new Output.StandardOutput();
            default -> new Output.ToFile(typed.path(Flag.LOG_OUTPUTS, name));
          };
      if (!outputs.contains(output)) {
        outputs.add(output);
      }
    }
    return outputs.isEmpty() ? LogSetting.DEFAULT.outputs() : outputs;
  }

  private LogSetting.Rotation rotation() throws ConfigException {
    JsonObject json;
    String text = typed.settings().text(Flag.LOG_ROTATION_CONFIG_JSON);
    try {
      json = JsonParser.parseString(text.isBlank() ? "{}" : text).getAsJsonObject();
    } catch (JsonParseException | IllegalStateException e) {
      throw refuse("must be a JSON object, such as {\"maxsize\": 100, \"maxbackups\": 5}");
    }
    for (String key : json.keySet()) {
      if (!ROTATION_KEYS.contains(key)) {
        throw refuse(
            "contains the unknown key '" + key + "'" + FlagSuggestion.advice(key, ROTATION_KEYS));
      }
    }
    int mebibytes = number(json, "maxsize");
    return new LogSetting.Rotation(
        (mebibytes == 0 ? DEFAULT_MEBIBYTES : mebibytes) * MEBIBYTE,
        number(json, "maxage"),
        number(json, "maxbackups"),
        isOn(json, "localtime"),
        isOn(json, "compress"));
  }

  private int number(JsonObject json, String key) throws ConfigException {
    JsonElement value = json.get(key);
    if (value == null) {
      return 0;
    }
    var number = WholeNumber.parse(value.toString());
    if (number.isEmpty() || number.getAsLong() < 0 || number.getAsLong() > Integer.MAX_VALUE) {
      throw refuse("'" + key + "' must be an integer, 0 or more");
    }
    return (int) number.getAsLong();
  }

  private boolean isOn(JsonObject json, String key) throws ConfigException {
    JsonElement value = json.get(key);
    if (value == null) {
      return false;
    }
    return Switch.parse(value.toString())
        .orElseThrow(() -> refuse("'" + key + "' must be true or false"));
  }

  private ConfigException refuse(String reason) {
    return typed.refuse(Flag.LOG_ROTATION_CONFIG_JSON, reason);
  }
}
