package dev.keelson.cli.undo;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.keelson.cli.ctl.CtlException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * Identifies the plan of an import, so that a later command writes nothing else.
 *
 * @param absentKeys how many keys of the file did not exist, which shows a later delete even after
 *     a compaction
 * @param checksum of the keys, the flags and the cluster's identity
 */
record ReviewedPlan(long revision, long absentKeys, String checksum) {
  static final String AGAIN =
      "Nothing was changed. Run the command with --dry-run instead of --plan";

  private static final Pattern FORMAT =
      Pattern.compile("([1-9]\\d{0,17})-(\\d{1,18})-([0-9a-f]{16})");

  static ReviewedPlan parse(String text) throws CtlException {
    var parts = FORMAT.matcher(text);
    if (!parts.matches()) {
      throw CtlException.badArgs("--plan must have the value that --dry-run has printed");
    }
    return new ReviewedPlan(
        Long.parseLong(parts.group(1)), Long.parseLong(parts.group(2)), parts.group(3));
  }

  /** Ignores the layout of the file and the order of its keys. */
  static String checksum(
      Consumer<Consumer<Version>> keys, KeyImport.Target target, String cluster) {
    MessageDigest digest;
    try {
      digest = MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
    digest.update(
        "%s %s %s %d "
            .formatted(cluster, target.prune(), target.includeLeased(), target.to().size())
            .getBytes(UTF_8));
    digest.update(target.to().toByteArray());
    keys.accept(
        key -> digest.update(key.kv().toBuilder().clearCreateRevision().build().toByteArray()));
    return HexFormat.of().formatHex(digest.digest(), 0, Long.BYTES);
  }

  String text() {
    return revision + "-" + absentKeys + "-" + checksum;
  }
}
