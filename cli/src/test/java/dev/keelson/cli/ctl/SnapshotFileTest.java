package dev.keelson.cli.ctl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A snapshot is saved whole, or not at all. */
class SnapshotFileTest {
  private static final ByteString DATA = ByteString.copyFrom(new byte[100_000]).concat(text("end"));

  @TempDir private Path folder;

  private static ByteString text(String text) {
    return ByteString.copyFromUtf8(text);
  }

  private static ByteString hash(ByteString data) throws NoSuchAlgorithmException {
    return ByteString.copyFrom(MessageDigest.getInstance("SHA-256").digest(data.toByteArray()));
  }

  @Test
  void itGetsItsNameWhenItsHashIsRight() throws IOException, NoSuchAlgorithmException {
    Path target = folder.resolve("backup.db");
    ByteString all = DATA.concat(hash(DATA));
    try (var file = new SnapshotFile(target)) {
      // The hash may be split between two parts.
      int split = all.size() - 5;
      file.write(all.substring(0, 7));
      file.write(all.substring(7, split));
      file.write(all.substring(split));
      assertThat(target).doesNotExist();
      file.finish();
    }

    assertThat(Files.readAllBytes(target)).isEqualTo(all.toByteArray());
    assertThat(Files.getPosixFilePermissions(target))
        .isEqualTo(PosixFilePermissions.fromString("rw-------"));
    assertThat(folder).isDirectoryNotContaining("glob:**.part");
  }

  @Test
  void anIncompleteOneReplacesNoOlderOne() throws IOException, NoSuchAlgorithmException {
    Path target = Files.writeString(folder.resolve("backup.db"), "older");
    ByteString all = DATA.concat(hash(DATA));
    try (var file = new SnapshotFile(target)) {
      file.write(all.substring(0, all.size() - 1));

      assertThatThrownBy(file::finish).isInstanceOf(IOException.class).hasMessageContaining("SHA");
    }

    assertThat(target).hasContent("older");
    assertThat(folder).isDirectoryNotContaining("glob:**.part");
  }

  /** Writes have 256 KiB. */
  @ParameterizedTest
  @ValueSource(ints = {0, 262_111, 262_112, 262_143, 262_144, 262_145, 524_288, 700_001})
  void theHashIsFoundWhereverAWriteEnds(int length) throws IOException, NoSuchAlgorithmException {
    var bytes = new byte[length];
    new Random(length).nextBytes(bytes);
    ByteString data = ByteString.copyFrom(bytes);
    Path target = folder.resolve("backup.db");

    try (var file = new SnapshotFile(target)) {
      file.write(data);
      file.write(hash(data));
      file.finish();
    }

    assertThat(target).hasBinaryContent(data.concat(hash(data)).toByteArray());
  }
}
