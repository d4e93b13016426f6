package dev.keelson.server.support.values;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.sun.management.ThreadMXBean;
import dev.keelson.server.support.values.DecodedValue.Format;
import dev.keelson.server.support.values.ValueDecoder.Syntax;
import dev.keelson.testing.Seeds;
import dev.keelson.testing.Tier;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("safety")
class CompressionFrameTest {
  private static final ByteString KEY = copyFromUtf8("/cluster-a/secrets/default/db");
  private static final ByteString SECRET = secret(0);
  private static final int LIMIT = 1472 << 10;

  private final ValueDecoder decoder = new ValueDecoder(List.of(copyFromUtf8("/vault/")));

  @Test
  void framedValueIsDecodedAndMaskedLikeItsContent() throws IOException {
    var random = new Random(Seeds.one(CompressionFrameTest.class));
    var objects = new ArrayList<ByteString>();
    for (var object : ValueDecoderTest.objects()) {
      objects.add(object.value());
      objects.add(copyFromUtf8(object.kubectl().toString()));
    }
    var others =
        List.of(
            SECRET,
            ValueDecoderTest.object("/registry/secrets/default/applied").value(),
            copyFromUtf8("kind: Secret\ndata:\n  p: hunter2"),
            ByteString.fromHex("d9d9f7a2").concat(copyFromUtf8("DkindFSecretJapiVersionBv1")),
            copyFromUtf8("k8s:enc:aescbc:v1:key1:data"),
            copyFromUtf8("text"),
            ByteString.fromHex("00ff"));
    var keys = List.of(KEY, KEY, copyFromUtf8("/registry/secrets/a"), copyFromUtf8("/vault/a"));
    for (int round = 0; round < Tier.choose(300, 5_000); round++) {
      var content = any(random.nextBoolean() ? objects : others, random);
      content = random.nextInt(4) == 0 ? corrupt(content, random) : content;
      var stream = Frames.deflate(content, random.nextInt(10));
      var frame =
          random.nextBoolean()
              ? Frames.stored(content)
              : Frames.of(1, Frames.varint(content.size()).concat(stream));

      assertAlike(any(keys, random), frame, content, any(List.of(Syntax.values()), random));
      var corrupt = corrupt(frame, random);
      if (corrupt.startsWith(frame.substring(0, 4))) {
        assertHidden(corrupt, "truncated or corrupt");
      }
    }
  }

  private void assertAlike(ByteString key, ByteString frame, ByteString content, Syntax syntax) {
    assertThat(decoder.isMasked(key, frame)).isEqualTo(decoder.isMasked(key, content));
    assertThat(decoder.visibleContent(key, frame)).isEqualTo(decoder.visibleContent(key, content));
    for (boolean reveal : List.of(false, true)) {
      var plain = decoder.decode(key, content, reveal, syntax);
      var format = plain.format() == Format.HIDDEN ? Format.HIDDEN : Format.KUBERNETES_COMPRESSED;
      // A hex dump always shows the stored bytes.
      String text = syntax == Syntax.HEX && !plain.masked() ? Rendering.hex(frame) : plain.text();

      assertThat(decoder.decode(key, frame, reveal, syntax))
          .isEqualTo(
              new DecodedValue(format, plain.description(), text, plain.masked(), plain.note()));
    }
  }

  /** Flips a bit, or removes at least one byte from the end. */
  private static ByteString corrupt(ByteString value, Random random) {
    if (random.nextBoolean()) {
      return value.substring(0, random.nextInt(value.size()));
    }
    byte[] bytes = value.toByteArray();
    bytes[random.nextInt(bytes.length)] ^= (byte) (1 << random.nextInt(8));
    return ByteString.copyFrom(bytes);
  }

  private static <T> T any(List<T> list, Random random) {
    return list.get(random.nextInt(list.size()));
  }

  /** The encoder of k8s.io/apiserver 0.38.0 wrote these frames. */
  @Test
  void framesOfKubernetesAreDecoded() {
    var stored = ByteString.fromHex("006b3873008edf4945706c61696e2074657874");
    var deflated =
        ByteString.fromHex(
            "006b38730152316be4bf01c4c7310ac4201040d1bbfcda662de71a0bdbcb3aa004263219d388"
                + "77cf3152be4519fda77ef5d310ee0f89a35b45f8eadf3548d41205590c84362dd4739b16eaf9"
                + "5db1f7130000ffff");

    assertThat(decoder.decode(KEY, stored, false).text()).isEqualTo("plain text");
    assertThat(decoder.decode(KEY, deflated, false).text()).contains("p: <masked>");
    assertThat(decoder.decode(KEY, deflated, true).text()).contains("p: " + "hunter2".repeat(20));
  }

  @Test
  void frameThatCannotBeUnpackedIsMaskedAsAWhole() {
    var length = Frames.varint(SECRET.size());
    var stream = Frames.deflate(SECRET, 0);

    assertHidden(Frames.of(2, SECRET), "algorithm is unknown");
    assertHidden(Frames.of(255, SECRET), "algorithm is unknown");
    assertHidden(Frames.stored(Frames.stored(SECRET)), "another frame");
    assertHidden(Frames.deflated(Frames.deflated(SECRET)), "another frame");
    for (var body :
        List.of(
            ByteString.EMPTY,
            ByteString.fromHex("80"),
            length,
            length.concat(SECRET),
            length.concat(stream.substring(0, stream.size() - 1)),
            length.concat(ByteString.fromHex("00")).concat(stream.substring(1)), // no last block
            Frames.varint(SECRET.size() - 1L).concat(stream),
            Frames.varint(SECRET.size() + 1L).concat(stream),
            Frames.varint(1).concat(Frames.deflate(copyFromUtf8("a"), 1)).concat(SECRET))) {
      assertHidden(Frames.of(1, body), "compressed data is invalid");
    }
  }

  @Test
  void secretBeyondTheBudgetIsMaskedAsAWhole() {
    var largest = secret(LIMIT - SECRET.size());
    var manyElements = SECRET.toStringUtf8().replace("\"\"", "[" + "0,".repeat(200_000) + "0]");

    assertThat(decoder.decode(KEY, Frames.deflated(largest), false).text()).contains("p: <masked>");
    assertHidden(Frames.deflated(largest.concat(copyFromUtf8(" "))), "1,472 KiB");
    assertHidden(Frames.deflated(copyFromUtf8(manyElements)), "200000 elements");
    assertHidden(Frames.stored(secret(4 << 20)), "4 MiB");
  }

  @Test
  void compressionBombIsNotInflated() {
    var stream = Frames.deflate(ByteString.copyFrom(new byte[16 << 20]), 1);
    var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    for (long declared : List.of(1L, (long) LIMIT, 16L << 20, 1L << 32, -1L)) {
      var bomb = Frames.of(1, Frames.varint(declared).concat(stream));
      long before = threads.getCurrentThreadAllocatedBytes();

      boolean masked = decoder.isMasked(KEY, bomb);

      assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(2L * LIMIT);
      assertThat(masked).isTrue();
    }
  }

  private void assertHidden(ByteString frame, String reason) {
    assertThat(decoder.isMasked(KEY, frame)).isTrue();
    for (var syntax : List.of(Syntax.AUTO, Syntax.HEX)) {
      var decoded = decoder.decode(KEY, frame, false, syntax);
      assertThat(decoded.text()).isEqualTo("<masked>\n");
      assertThat(decoded.masked()).isTrue();
      assertThat(decoded.note()).contains(reason);
    }
    var revealed = decoder.decode(KEY, frame, true);
    assertThat(revealed.masked()).isFalse();
    assertThat(revealed.note()).contains(reason);
  }

  private static ByteString secret(int padding) {
    return copyFromUtf8(
        "{\"apiVersion\":\"v1\",\"kind\":\"Secret\",\"data\":{\"p\":\"hunter2\",\"q\":\"%s\"}}"
            .formatted("x".repeat(padding)));
  }
}
