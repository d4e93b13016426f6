package dev.keelson.server.state.apply;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.raft.Bytes;
import dev.keelson.storage.mvcc.Attachments;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("MEM-bound")
class AttachmentLimitTest {
  private static final long FULL = 7;
  private static final Bytes THERE = Bytes.wrap(new byte[9]);

  /** One lease has space left for a key of one byte, the others are empty. */
  private final AttachmentLimit limit =
      new AttachmentLimit(
          new LeaseDirectory() {
            @Override
            public boolean exists(long leaseId) {
              return true;
            }

            @Override
            public Attachments attachments(long leaseId) {
              return leaseId == FULL
                  ? new Attachments(30, TxnPathChecks.MAX_DELETED_KEY_BYTES - 1)
                  : Attachments.NONE;
            }

            @Override
            public boolean isAttached(Bytes key, long leaseId) {
              return leaseId == FULL && key.equals(THERE);
            }
          });

  @Test
  void theBytesOfTheKeysAreBoundedForEachLease() {
    assertThat(limit.takes(THERE, FULL)).isTrue();
    assertThat(limit.takes(Bytes.wrap(new byte[1]), FULL)).isTrue();
    assertThat(limit.takes(THERE, FULL)).isTrue();
    assertThat(limit.takes(THERE, 1)).isTrue();
    assertThat(limit.takes(Bytes.wrap(new byte[2]), FULL)).isFalse();
  }
}
