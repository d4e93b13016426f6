package dev.keelson.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class BackupFlagsTest {
  @Test
  void thereAreNoneWithoutADirectory() throws ConfigException {
    assertThat(ServerConfig.of("--backup-interval=5m").resources().backup()).isEmpty();
  }

  @Test
  void aDirectoryIsEnough() throws ConfigException {
    assertThat(ServerConfig.of("--backup-dir=/backups").resources().backup())
        .contains(
            new ServerConfig.Backup(new BackupLocation.Directory(Path.of("/backups")), 3_600, 24));
  }

  @ParameterizedTest
  @CsvSource({
    "--backup-keep=3, --backup-interval=1m, 3, 180",
    "--backup-retention=48h, --backup-interval=1m, 1, 172800",
    "--backup-retention=48h, --backup-keep=5, 5, 172800"
  })
  void retentionHasACountAndAnAge(String first, String second, int keep, long seconds)
      throws ConfigException {
    assertThat(
            ServerConfig.of("--backup-dir=/backups", first, second)
                .resources()
                .backup()
                .orElseThrow())
        .returns(keep, ServerConfig.Backup::keep)
        .returns(seconds, ServerConfig.Backup::retentionSeconds);
  }

  @ParameterizedTest
  @CsvSource({
    "s3://bucket, bucket, ''",
    "s3://my.bucket/, my.bucket, ''",
    "s3://bucket/a/b, bucket, a/b/",
    "s3://bucket//a/b//, bucket, a/b/"
  })
  void aBucketIsNamedAsS3ToolsDo(String text, String name, String prefix) throws ConfigException {
    assertThat(ServerConfig.of("--backup-dir=" + text).resources().backup().orElseThrow())
        .extracting(ServerConfig.Backup::location)
        .isEqualTo(new BackupLocation.Bucket(name, prefix));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--backup-interval=often",
        "--backup-interval=0",
        "--backup-interval=10s",
        "--backup-keep=0",
        "--backup-retention=0",
        "--backup-retention=-1h",
        "--backup-retention=week",
        "--backup-dir=s3://",
        "--backup-dir=gs://bucket/x",
        "--backup-dir=S3://bucket/x",
        "--backup-dir=https://bucket.example/x",
        "--backup-dir=s3://No_Bucket/x"
      })
  void nonsenseIsRefusedByName(String argument) {
    assertThatThrownBy(() -> ServerConfig.of("--backup-dir=/backups", argument))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining(argument.substring(0, argument.indexOf('=')))
        .hasMessageContaining("must be");
  }
}
