package dev.keelson.server.config;

import dev.keelson.machine.disk.PosixDisk;
import dev.keelson.server.datadir.DataDirectory;
import dev.keelson.server.datadir.DirectoryState;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Reads a member's settings from flags, environment and file.
 *
 * <p>For {@code keelson server} flags and environment win over the file. For {@code etcd} nothing
 * but the file counts if there is one.
 */
final class SettingsReader {
  private final Dialect dialect;
  private final Map<String, String> environment;
  private final ServerCommand.FileReader files;
  private final IgnoredSettings ignored = new IgnoredSettings();
  private final List<String> warnings = new ArrayList<>();

  SettingsReader(Dialect dialect, Map<String, String> environment, ServerCommand.FileReader files) {
    this.dialect = dialect;
    this.environment = environment;
    this.files = files;
  }

  ServerCommand read(List<String> args) {
    try {
      Settings flags = Flags.parse(dialect, args, ignored);
      if (flags.isTrue(Flag.HELP)) {
        return new ServerCommand.ShowHelp(Flags.help(dialect));
      }
      if (flags.isTrue(Flag.VERSION)) {
        return new ServerCommand.ShowVersion();
      }
      var settings = dialect == Dialect.ETCD ? asEtcd(flags) : layered(flags);
      Variables.warnOfOther(dialect, environment, warnings);
      var builder = new ConfigBuilder(dialect, settings, SettingsReader::holdsMember);
      var config = builder.build();
      warnings.addAll(ignored.warnings());
      warnings.addAll(builder.warnings());
      return new ServerCommand.Run(config, flags.isTrue(Flag.STOP_WITH_STDIN), warnings);
    } catch (ConfigException e) {
      return new ServerCommand.Refused(e.exitCode(), e.line());
    }
  }

  private Settings layered(Settings flags) throws ConfigException {
    var variables = new Variables(dialect, environment).read(ignored, warnings);
    Settings given = Variables.join(flags, variables);
    return given.has(Flag.CONFIG_FILE) ? given.over(file(given)) : given;
  }

  private Settings asEtcd(Settings flags) throws ConfigException {
    var variables = new Variables(dialect, environment);
    String variable = dialect.variable(Flag.CONFIG_FILE.flagName());
    Settings naming =
        flags.text(Flag.CONFIG_FILE).isEmpty() && !variables.text(Flag.CONFIG_FILE).isEmpty()
            ? Settings.of(Flag.CONFIG_FILE, variables.text(Flag.CONFIG_FILE), variable)
            : flags;
    if (naming.text(Flag.CONFIG_FILE).isEmpty()) {
      Settings given = Variables.join(flags, variables.read(ignored, warnings));
      return withDefaults(EtcdValues.translate(given.over(variables.byFormerNames()), warnings));
    }
    warnings.add(
        "all settings are read from %s; other flags and environment variables are ignored"
            .formatted(naming.text(Flag.CONFIG_FILE)));
    // Unlike its command line, etcd's file may set the listen URLs without the advertised ones.
    var advertised = Flag.ADVERTISE_CLIENT_URLS;
    return withDefaults(EtcdValues.translate(file(naming), warnings))
        .over(Settings.of(advertised, advertised.defaultText(), "--" + advertised.flagName()));
  }

  /** Whether a data directory holds a member of Keelson or of etcd. */
  private static boolean holdsMember(Path dataDir) {
    try {
      var state = DataDirectory.of(new PosixDisk(), dataDir, Optional.empty()).inspect();
      return state instanceof DirectoryState.MemberData
          || state instanceof DirectoryState.Unreadable
          || state instanceof DirectoryState.Etcd
          || state instanceof DirectoryState.InterruptedImport;
    } catch (IOException e) {
      return true; // the start reports the error, which a complaint about flags would hide
    }
  }

  /** Defaults that differ from those of {@code keelson server}. */
  private static Settings withDefaults(Settings given) {
    Settings all = given.over(Settings.of(Flag.LOG_FORMAT, "json", "--log-format"));
    return all.text(Flag.DATA_DIR).isEmpty()
        ? Settings.of(Flag.DATA_DIR, all.text(Flag.NAME) + ".etcd", "--data-dir").over(all)
        : all;
  }

  private Settings file(Settings given) throws ConfigException {
    String name = given.text(Flag.CONFIG_FILE);
    if (name.isEmpty()) {
      return Settings.NONE;
    }
    try {
      return ConfigFile.parse(dialect, name, files.read(Path.of(name)), ignored);
    } catch (NoSuchFileException e) {
      throw given.refuse(Flag.CONFIG_FILE, "the file does not exist");
    } catch (InvalidPathException e) {
      throw given.refuse(Flag.CONFIG_FILE, PathRefusal.reason(e));
    } catch (IOException e) {
      throw given.refuse(Flag.CONFIG_FILE, "cannot be read: " + reason(e));
    }
  }

  private static String reason(IOException failure) {
    return failure instanceof FileSystemException
        ? failure.toString()
        : String.valueOf(failure.getMessage());
  }
}
