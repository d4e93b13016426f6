package dev.keelson.server.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.server.state.apply.DivergedException;
import dev.keelson.storage.mvcc.engine.EngineException;
import dev.keelson.storage.snapshot.SnapshotException;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("DK-policy")
class StorageErrorTest {
  private final EngineException corrupt = EngineException.damaged("block checksum mismatch");

  @Test
  void exitCodesAreTheReleasedOnes() {
    assertThat(StorageError.of(new IOException("No space left on device")).exitCode())
        .isEqualTo(70);
    assertThat(StorageError.of(new IllegalStateException()).exitCode()).isEqualTo(71);
    assertThat(StorageError.of(corrupt).exitCode()).isEqualTo(72);
    assertThat(StorageError.of(new DamageFoundException("the hash differs")).exitCode())
        .isEqualTo(72);
    assertThat(StorageError.of(new DivergedException("the hash differs")).exitCode()).isEqualTo(73);
  }

  @Test
  void corruptionCountsWhateverWrapsIt() {
    assertThat(StorageError.of(new UncheckedIOException(new IOException(corrupt))))
        .isEqualTo(StorageError.CORRUPT);
    assertThat(StorageError.of(new DamageFoundException("scrub", corrupt)))
        .isEqualTo(StorageError.CORRUPT);
  }

  @Test
  void onlyAFailedReadLeavesTheStoreUsable() {
    assertThat(StorageError.of(EngineException.unreadable("Input/output error")).isBadFile())
        .isTrue();
    assertThat(
            StorageError.of(new EngineException("While appending to file: Input/output error"))
                .isBadFile())
        .isFalse();
  }

  @Test
  void badSnapshotIsTheMembersOwnCorruptionOnlyAtItsStart() {
    var failure = new SnapshotException("the snapshot's manifest is corrupt");

    assertThat(StorageError.of(failure)).isEqualTo(StorageError.IO);
    assertThat(StorageError.atStart(failure)).isEqualTo(StorageError.CORRUPT);
  }
}
