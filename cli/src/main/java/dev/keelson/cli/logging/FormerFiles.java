package dev.keelson.cli.logging;

import static java.util.Objects.requireNonNull;

import ch.qos.logback.core.rolling.RollingPolicyBase;
import ch.qos.logback.core.rolling.RolloverFailure;
import dev.keelson.server.config.LogSetting.Rotation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.zip.GZIPOutputStream;

/**
 * Puts a full log file aside under its name with the time, as etcd does: {@code
 * etcd-2026-12-23T18-30-00.000.log}. Deletes the former files that are too many or too old.
 */
final class FormerFiles extends RollingPolicyBase {
  private static final String TIME = "yyyy-MM-dd'T'HH-mm-ss.SSS";
  private static final String TIME_FORM = "\\d{4}-\\d\\d-\\d\\dT\\d\\d-\\d\\d-\\d\\d\\.\\d{3}";
  private static final String PACKED = ".gz";

  private final Path file;
  private final Rotation rotation;
  private final Clock clock;

  FormerFiles(Path file, Rotation rotation, Clock clock) {
    this.file = file;
    this.rotation = rotation;
    this.clock = clock;
  }

  @Override
  public String getActiveFileName() {
    return file.toString();
  }

  @Override
  public void rollover() throws RolloverFailure {
    try {
      Path former = unusedName();
      Files.move(file, former, StandardCopyOption.ATOMIC_MOVE);
      if (rotation.isCompressed()) {
        pack(former);
      }
      deleteOld();
    } catch (IOException e) {
      throw new RolloverFailure(file + " cannot be rotated", e);
    }
  }

  /** A name with the time, or with one shortly after if two files were full at once. */
  private Path unusedName() {
    ZoneId zone = rotation.isLocalTime() ? ZoneId.systemDefault() : ZoneOffset.UTC;
    var format = DateTimeFormatter.ofPattern(TIME, Locale.ROOT).withZone(zone);
    for (Instant time = clock.instant(); ; time = time.plusMillis(1)) {
      Path former = file.resolveSibling(prefix() + format.format(time) + suffix());
      if (Files.notExists(former) && Files.notExists(packed(former))) {
        return former;
      }
    }
  }

  private static Path packed(Path former) {
    return former.resolveSibling(former.getFileName() + PACKED);
  }

  private static void pack(Path former) throws IOException {
    try (var out = new GZIPOutputStream(Files.newOutputStream(packed(former)))) {
      Files.copy(former, out);
    }
    Files.delete(former);
  }

  private void deleteOld() throws IOException {
    List<Path> newestFirst = formerFiles();
    Instant oldest = clock.instant().minus(Duration.ofDays(rotation.maxDays()));
    for (int i = 0; i < newestFirst.size(); i++) {
      Path former = newestFirst.get(i);
      boolean isTooMany = rotation.maxFiles() > 0 && i >= rotation.maxFiles();
      boolean isTooOld =
          rotation.maxDays() > 0 && Files.getLastModifiedTime(former).toInstant().isBefore(oldest);
      if (isTooMany || isTooOld) {
        Files.delete(former);
      }
    }
  }

  private List<Path> formerFiles() throws IOException {
    var form =
        Pattern.compile(Pattern.quote(prefix()) + TIME_FORM + Pattern.quote(suffix()) + "(\\.gz)?");
    try (var files = Files.list(requireNonNull(file.toAbsolutePath().getParent()))) {
      return files
          .filter(each -> form.matcher(String.valueOf(each.getFileName())).matches())
          .sorted(Comparator.reverseOrder())
          .toList();
    }
  }

  private String prefix() {
    String name = String.valueOf(file.getFileName());
    return name.substring(0, name.length() - suffix().length()) + "-";
  }

  private String suffix() {
    String name = String.valueOf(file.getFileName());
    int point = name.lastIndexOf('.');
    return point < 0 ? "" : name.substring(point);
  }
}
