package dev.keelson.server.state.apply;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.UnsafeByteOperations;
import org.junit.jupiter.api.Test;

class WireBytesTest {
  private final byte[] entry = new byte[4_000];

  @Test
  void valueThatFillsMostOfItsArrayIsNotCopied() {
    var value = UnsafeByteOperations.unsafeWrap(entry, 100, 3_800);

    assertThat(WireBytes.of(value).backingArray()).isSameAs(entry);
    assertThat(WireBytes.of(value).length()).isEqualTo(3_800);
  }

  @Test
  void smallerValueDoesNotKeepItsArrayInMemory() {
    var value = UnsafeByteOperations.unsafeWrap(entry, 100, 2_000);

    assertThat(WireBytes.of(value).backingArray()).hasSize(2_000);
  }

  @Test
  void valueOfSeveralArraysIsCopiedWhole() {
    var part = UnsafeByteOperations.unsafeWrap(entry);

    assertThat(WireBytes.of(part.concat(part)).length()).isEqualTo(8_000);
  }
}
