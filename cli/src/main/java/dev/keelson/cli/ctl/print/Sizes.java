package dev.keelson.cli.ctl.print;

import java.util.List;
import java.util.Locale;

/** Formats sizes for readers. */
public final class Sizes {
  private static final int STEP = 1_000;
  private static final int TEN = 10;
  private static final List<String> UNITS = List.of("B", "kB", "MB", "GB", "TB", "PB", "EB");

  private static final List<String> BINARY_UNITS =
      List.of("B", "KiB", "MiB", "GiB", "TiB", "PiB", "EiB");

  private Sizes() {}

  /** As Keelson's own commands and the console print sizes: {@code 25 KiB}, {@code 4.1 MiB}. */
  public static String binary(long bytes) {
    int unit = (Long.SIZE - 1 - Long.numberOfLeadingZeros(Math.max(1, bytes))) / TEN;
    double size = (double) bytes / (1L << (TEN * unit));
    String number =
        String.format(Locale.ROOT, size < TEN ? "%.1f" : "%.0f", size).replace(".0", "");
    return number + " " + BINARY_UNITS.get(unit);
  }

  /** As etcdctl prints sizes: {@code 25 kB}, {@code 4.1 MB}. */
  public static String text(long bytes) {
    if (bytes < TEN) {
      return bytes + " B";
    }
    int unit = 0;
    double size = bytes;
    while (size >= STEP && unit + 1 < UNITS.size()) {
      size /= STEP;
      unit++;
    }
    long tenths = (long) Math.floor(size * TEN + 0.5);
    String number =
        tenths < TEN * TEN
            ? tenths / TEN + "." + tenths % TEN
            : Long.toString((long) Math.rint(tenths / (double) TEN));
    return number + " " + UNITS.get(unit);
  }
}
