package dev.keelson.server.backup;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.keelson.machine.disk.PosixDisk;
import dev.keelson.machine.testing.ManualClock;
import dev.keelson.server.config.BackupLocation;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.server.support.age.Identities;
import dev.keelson.server.support.age.IdentityException;
import dev.keelson.server.support.age.Recipients;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EncryptedBackupTest {
  @TempDir private Path folder;
  private final ManualClock clock = new ManualClock(1);
  private AgeKey key;
  private AgeKey other;

  @BeforeEach
  void generateKeys() throws IOException {
    key = AgeKey.generate(folder.resolve("key"));
    other = AgeKey.generate(folder.resolve("other"));
  }

  @Test
  void noFileShowsAKeyOrAValueAndEachRecipientRestoresEverything() throws IOException {
    var member = member(11, Recipients.parse(key.publicKey() + ", " + other.publicKey()));
    write(member, "hunter-1", "hunter-2");

    assertThat(member.files(BackupFile.PREFIX)).singleElement().asString().endsWith(".db.age");
    for (String name : member.files("")) {
      assertThat(Files.readString(member.directory.resolve(name), ISO_8859_1))
          .doesNotContain("hunter", "password");
    }
    assertThat(restore(key.identities())).containsExactly("hunter-1", "hunter-2");
    assertThat(restore(other.identities())).containsExactly("hunter-1", "hunter-2");
  }

  @Test
  void aMissingOrWrongKeyIsNamedAndOlderPlainBackupsAreNotUsedInstead() throws IOException {
    write(member(11, Recipients.NONE), "a");
    write(member(11, key.recipients(), "a"), "b");

    assertThatThrownBy(() -> restore(Identities.NONE))
        .isInstanceOf(IdentityException.class)
        .hasMessageEndingWith(".db.age is encrypted: pass its private key with --identity FILE");
    assertThatThrownBy(() -> restore(other.identities()))
        .hasMessageEndingWith("was not encrypted to any key in " + other.file());
    assertThat(folder.resolve("copy")).doesNotExist();
    assertThat(restore(key.identities())).containsExactly("a", "b");
  }

  @Test
  void theDecryptedCopyHasNoNameWhileItIsWrittenOrRead() throws IOException {
    var member = member(11, key.recipients());
    write(member, "hunter");
    Path copies = Files.createDirectory(folder.resolve("copy"));
    var place = new BackupDirectory(new PosixDisk(), member.directory, key.identities());
    var opener =
        new OpenBackup.Opener(
            place,
            new BackupDirectory(new PosixDisk(), copies),
            _ -> assertThat(copies).isEmptyDirectory());
    var file = BackupFile.of(member.files(BackupFile.PREFIX).getFirst()).orElseThrow();

    try (var backup = opener.first(List.of(file), _ -> {}).orElseThrow()) {
      assertThat(copies).isEmptyDirectory();
      assertThat(backup.store().revision()).isEqualTo(file.revision());
    }
  }

  @Test
  void anUnusableTemporaryDirectoryIsNoReasonToUseAnOlderBackup() throws IOException {
    write(member(11, Recipients.NONE), "a");
    write(member(11, key.recipients(), "a"), "b");
    Path unusable = Files.createFile(folder.resolve("copy"));

    assertThatThrownBy(() -> restore(key.identities()))
        .isInstanceOf(Scratch.UnusableException.class)
        .hasMessageStartingWith("failed to write a temporary file in " + unusable);
  }

  @Test
  void aNewLeaderContinuesTheStreamWithoutReadingIt() throws IOException {
    write(member(11, key.recipients()), "a", "b");
    var next = member(12, key.recipients(), "a", "b");

    write(next, "c");

    assertThat(next.files(BackupFile.PREFIX)).hasSize(1);
    assertThat(restore(key.identities())).containsExactly("a", "b", "c");
  }

  @Test
  void aStoreWithAnotherPastBeginsAnotherStream() throws IOException {
    // Fixed, because the checksum depends on the recipients and has only 16 bits.
    var fixed = Recipients.parse("age1ql3z7hjy54pw3hyww5ayyfg7zqgvc7w3j2elw8zmrj2kg5sfn9aqmcac8p");
    write(member(11, fixed), "a", "b");
    var reset = member(11, fixed, "a", "x");

    write(reset, "c");

    assertThat(reset.files(BackupFile.PREFIX)).hasSize(2);
  }

  @Test
  void afterAChangeOfKeysTheNewKeyAloneRestores() throws IOException {
    write(member(11, key.recipients()), "a", "b");
    write(member(12, other.recipients(), "a", "b"), "c", "d");

    assertThat(restore(other.identities())).containsExactly("a", "b", "c", "d");
  }

  @Test
  void aStreamOfNewKeysIsContinuedAlthoughItLacksItsBackup() throws IOException {
    write(member(11, key.recipients()), "a");
    var second = member(12, other.recipients(), "a");
    write(second, "b");
    var backups = BackupFile.list(new BackupDirectory(new PosixDisk(), second.directory));
    Files.delete(second.directory.resolve(backups.lastKey().name()));

    write(member(13, other.recipients(), "a", "b"), "c");

    assertThat(second.files(ChangesFile.PREFIX))
        .map(name -> ChangesFile.of(name).orElseThrow().stream())
        .containsOnly(backups.firstKey().stream(), backups.lastKey().stream());
    assertThat(restore(other.identities())).containsExactly("a", "b", "c");
  }

  @Test
  void aModifiedOrTruncatedBackupIsRefused() throws IOException {
    var member = member(11, key.recipients());
    write(member, "a".repeat(200_000));
    Path file = member.directory.resolve(member.files(BackupFile.PREFIX).getFirst());
    byte[] bytes = Files.readAllBytes(file);

    for (int at : new int[] {3, 30, 70, 130, 175, 1_000, 184 + 65_552, bytes.length - 1}) {
      byte[] flipped = bytes.clone();
      flipped[at] ^= 1;
      for (byte[] damaged : List.of(flipped, Arrays.copyOf(bytes, at))) {
        Files.write(file, damaged);
        assertThatThrownBy(() -> restore(key.identities()), "byte %d", at)
            .isInstanceOf(IOException.class);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"flip", "truncate"})
  void damageFromBeforeARestartIsFoundWithoutTheKey(String how) throws IOException {
    var member = member(11, key.recipients());
    write(member, "a");
    BackupRepairTest.damage(member.directory.resolve(member.files("keelson-").getFirst()), how);

    write(member(11, key.recipients(), "a"), "b");

    assertThat(restore(key.identities())).containsExactly("a", "b");
  }

  /** Releases up to 0.3.0 record none. */
  @Test
  void aBackupWithoutADigestStaysUncheckedUntilTheNextOne() throws IOException {
    var released = member(11, key.recipients());
    write(released, "a");
    Files.delete(released.directory.resolve(released.files("sha256-").getFirst()));
    var member = member(11, key.recipients(), "a");

    write(member, "b", "c");
    assertThat(member.backups().status().checkedEpochSeconds()).isZero();
    assertThat(member.backups().status().incomplete()).isFalse();
    assertThat(restore(key.identities())).containsExactly("a", "b", "c");

    member.runAfter(BackupMember.HOUR);
    assertThat(member.backups().status().checkedEpochSeconds()).isEqualTo(member.now());
  }

  @Test
  void identityFilesAreReadAsPeopleSaveThem() throws IOException {
    write(member(11, key.recipients()), "a");
    String both = Files.readString(other.file()) + "\n" + Files.readString(key.file());
    Path file = Files.writeString(folder.resolve("windows"), both.replace("\n", " \r\n"), UTF_16);

    assertThat(restore(Identities.read(List.of(file)))).containsExactly("a");

    Files.writeString(file, both.substring(0, both.length() - 3));
    assertThatThrownBy(() -> Identities.read(List.of(file)))
        .hasMessageEndingWith("private key 2 is incomplete or mistyped");
    Files.writeString(file, key.publicKey());
    assertThatThrownBy(() -> Identities.read(List.of(file)))
        .hasMessageContaining("expected a private key");
  }

  @Test
  void theFlagRefusesOtherTextWithoutRepeatingAPrivateKey() throws IOException {
    String secret = Files.readAllLines(key.file()).getLast();
    assertThatThrownBy(() -> ServerConfig.of("--backup-dir=b", "--backup-encrypt-to=" + secret))
        .hasMessageContaining("contains a private key")
        .hasMessageNotContaining(secret);
    for (String text :
        List.of("ssh-ed25519 AAAA", "age1", ",", key.publicKey() + "q", "keys.txt")) {
      assertThatThrownBy(() -> ServerConfig.of("--backup-dir=b", "--backup-encrypt-to=" + text))
          .hasMessageContaining("must be public keys from age-keygen");
    }
  }

  private BackupMember member(long disk, Recipients recipients, String... earlierValues) {
    var location = new BackupLocation.Directory(folder.resolve("backups"));
    long hour = BackupMember.HOUR;
    var member =
        new BackupMember(disk, clock, new ServerConfig.Backup(location, hour, 3, hour, recipients));
    for (String value : earlierValues) {
      member.put("password", value);
    }
    return member;
  }

  private static void write(BackupMember member, String... values) {
    for (String value : values) {
      member.put("password", value);
      member.runAfter(2);
    }
  }

  private List<String> restore(Identities identities) throws IOException {
    var disk = new PosixDisk();
    var place = new BackupDirectory(disk, folder.resolve("backups"), identities);
    var values = new ArrayList<String>();
    var temporary = new BackupDirectory(disk, folder.resolve("copy"));
    try (var saved = SavedStore.open(place, new Wanted.Newest(), temporary)) {
      saved.changes(change -> values.add(change.keyValue().getValue().toStringUtf8()));
    }
    return values;
  }
}
