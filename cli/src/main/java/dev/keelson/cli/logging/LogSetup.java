package dev.keelson.cli.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.FileAppender;
import ch.qos.logback.core.OutputStreamAppender;
import ch.qos.logback.core.encoder.Encoder;
import ch.qos.logback.core.rolling.RollingFileAppender;
import ch.qos.logback.core.spi.ContextAwareBase;
import dev.keelson.server.config.LogSetting;
import dev.keelson.server.config.LogSetting.Output;
import dev.keelson.server.config.ServerConfig.LogLevel;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Configures logging: one line for each event on standard error, with UTC time, level, logger and
 * message. In code rather than XML, whose parser takes a tenth of a member's start. A file named by
 * {@code -Dlogback.configurationFile} takes precedence.
 */
public final class LogSetup extends ContextAwareBase implements Configurator {

  private static final String STDERR = "stderr";

  @Override
  public ExecutionStatus configure(LoggerContext context) {
    if (System.getProperty("logback.configurationFile") != null) {
      return ExecutionStatus.INVOKE_NEXT_IF_ANY;
    }
    var appender = appender(context, LogSetting.DEFAULT, new Output.StandardError());
    var root = context.getLogger(Logger.ROOT_LOGGER_NAME);
    root.addAppender(appender);
    root.setLevel(Level.INFO);
    // Netty's debug lines describe every buffer and no event of a member.
    context.getLogger("io.netty").setLevel(Level.INFO);
    // It warns on a host with only a loopback interface, although random channel IDs are fine.
    context.getLogger("io.netty.util.internal.MacAddressUtil").setLevel(Level.ERROR);
    // Those of gRPC have every frame: passwords, tokens and values.
    context.getLogger("io.grpc").setLevel(Level.INFO);
    // Those of the AWS SDK tell with what requests are signed.
    context.getLogger("software.amazon.awssdk").setLevel(Level.INFO);
    return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
  }

  /**
   * Logs as a member is told to, and on other threads from now on, so that logging never waits for
   * an output. The caller must later call {@link #end}.
   *
   * @return a file that cannot be written; nothing has changed then
   */
  public static Optional<Path> begin(LogSetting setting) {
    return LoggerFactory.getILoggerFactory() instanceof LoggerContext context
        ? begin(context, setting)
        : Optional.empty(); // another SLF4J implementation has its own configuration
  }

  static Optional<Path> begin(LoggerContext context, LogSetting setting) {
    var root = context.getLogger(Logger.ROOT_LOGGER_NAME);
    root.setLevel(levelOf(setting.level()));
    var direct = root.getAppender(STDERR);
    if (direct == null) {
      return Optional.empty(); // the user's own configuration
    }
    var appenders = new ArrayList<Appender<ILoggingEvent>>();
    for (Output output : setting.outputs()) {
      var appender = appender(context, setting, output);
      if (!appender.isStarted() && output instanceof Output.ToFile(Path path)) {
        appenders.forEach(Appender::stop);
        return Optional.of(path);
      }
      appenders.add(appender);
    }
    root.detachAppender(direct);
    for (var appender : appenders) {
      var queued = new QueuedAppender();
      queued.setContext(context);
      queued.setName(appender.getName());
      queued.addAppender(appender);
      queued.start();
      root.addAppender(queued);
    }
    return Optional.empty();
  }

  private static Appender<ILoggingEvent> appender(
      LoggerContext context, LogSetting setting, Output output) {
    OutputStreamAppender<ILoggingEvent> appender =
        switch (output) {
          case Output.StandardError() -> console("System.err", STDERR);
          case Output.StandardOutput() -> console("System.out", "stdout");
          case Output.ToFile(Path path) -> file(context, path, setting.rotation());
        };
    appender.setContext(context);
    appender.setEncoder(encoder(context, setting.format()));
    appender.start();
    return appender;
  }

  private static OutputStreamAppender<ILoggingEvent> console(String target, String name) {
    var appender = new ConsoleAppender<ILoggingEvent>();
    appender.setTarget(target);
    appender.setName(name);
    return appender;
  }

  private static OutputStreamAppender<ILoggingEvent> file(
      LoggerContext context, Path path, Optional<LogSetting.Rotation> rotation) {
    if (rotation.isEmpty()) {
      var appender = new FileAppender<ILoggingEvent>();
      appender.setFile(path.toString());
      appender.setName(path.toString());
      return appender;
    }
    var full = new FullFile<ILoggingEvent>(rotation.get().maxBytes());
    full.start();
    var former = new FormerFiles(path, rotation.get(), Clock.systemUTC());
    former.setContext(context);
    var appender = new RollingFileAppender<ILoggingEvent>();
    appender.setFile(path.toString());
    appender.setName(path.toString());
    appender.setTriggeringPolicy(full);
    appender.setRollingPolicy(former);
    former.setParent(appender);
    former.start();
    return appender;
  }

  private static Encoder<ILoggingEvent> encoder(LoggerContext context, LogSetting.Format format) {
    Encoder<ILoggingEvent> encoder =
        switch (format) {
          case JSON -> new JsonLines();
          case CONSOLE -> new TextLines();
        };
    encoder.setContext(context);
    encoder.start();
    return encoder;
  }

  /** Writes the queued lines, for a few seconds at most; later lines are lost. */
  public static void end() {
    if (LoggerFactory.getILoggerFactory() instanceof LoggerContext context) {
      end(context);
    }
  }

  static void end(LoggerContext context) {
    var queues = new ArrayList<QueuedAppender>();
    context
        .getLogger(Logger.ROOT_LOGGER_NAME)
        .iteratorForAppenders()
        .forEachRemaining(
            appender -> {
              if (appender instanceof QueuedAppender queued) {
                queues.add(queued);
              }
            });
    queues.forEach(QueuedAppender::stop);
  }

  /** Sets the lowest level that is logged. */
  public static void level(LogLevel level) {
    // Another SLF4J implementation has its own configuration.
    if (LoggerFactory.getILoggerFactory() instanceof LoggerContext context) {
      context.getLogger(Logger.ROOT_LOGGER_NAME).setLevel(levelOf(level));
    }
  }

  private static Level levelOf(LogLevel level) {
    return switch (level) {
      case DEBUG -> Level.DEBUG;
      case INFO -> Level.INFO;
      case WARN -> Level.WARN;
      case ERROR -> Level.ERROR;
    };
  }
}
