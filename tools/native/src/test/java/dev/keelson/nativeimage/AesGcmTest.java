package dev.keelson.nativeimage;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.keelson.testing.Seeds;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Compares aes_gcm.c with the JDK's ciphers. */
@Tag("full")
@Tag("safety")
@EnabledOnOs(value = OS.LINUX, architectures = "amd64")
@SuppressWarnings({"restricted", "InsecureCryptoUsage"})
class AesGcmTest {
  private static final int CASES = 200;
  private static final int BLOCK = 16;

  private static SymbolLookup library;

  @BeforeAll
  static void compile(@TempDir Path scratch) throws Throwable {
    String file = scratch.resolve("aes_gcm.so").toString();
    String source = System.getProperty("keelson.root") + "/tools/native/src/main/c/aes_gcm.c";
    var compiler =
        new ProcessBuilder("cc", "-O2", "-msse4.2", "-shared", "-fPIC", "-o", file, source);
    try (var errors = compiler.redirectErrorStream(true).start().inputReader()) {
      assertThat(errors.lines()).isEmpty();
    }
    library = SymbolLookup.libraryLookup(Path.of(file), Arena.global());
    var isAvailable =
        Linker.nativeLinker()
            .downcallHandle(
                library.findOrThrow("keelson_has_aes_gcm"), FunctionDescriptor.of(JAVA_INT));
    assumeTrue((int) isAvailable.invokeExact() != 0, "needs a CPU with AES-NI and CLMUL");
  }

  static LongStream seeds() {
    return Seeds.of(AesGcmTest.class, 3);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void counterModeEqualsTheJdks(long seed) throws Throwable {
    var random = new Random(seed);
    for (int i = 0; i < CASES; i++) {
      byte[] key = bytes(random, 16 + 8 * random.nextInt(3));
      byte[] counter = bytes(random, BLOCK);
      Arrays.fill(counter, random.nextInt(BLOCK), BLOCK - 1, (byte) -1); // for long carries
      byte[] data = bytes(random, BLOCK * random.nextInt(300));
      var cipher = Cipher.getInstance("AES/CTR/NoPadding");
      cipher.init(Cipher.ENCRYPT_MODE, new SecretKeySpec(key, "AES"), new IvParameterSpec(counter));
      byte[] expected = cipher.doFinal(data);

      // In place, and in two calls that share the counter.
      int[] keys = roundKeys(key);
      var whole = MemorySegment.ofArray(data);
      int split = BLOCK * random.nextInt(data.length / BLOCK + 1);
      for (var part : new MemorySegment[] {whole.asSlice(0, split), whole.asSlice(split)}) {
        call(
            "keelson_aes_ctr",
            MemorySegment.ofArray(keys),
            keys.length / 4 - 1,
            MemorySegment.ofArray(counter),
            part,
            part,
            (int) part.byteSize() / BLOCK);
      }

      assertThat(data).as("seed %d, case %d", seed, i).isEqualTo(expected);
    }
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void ghashYieldsTheJdksTag(long seed) throws Throwable {
    var random = new Random(seed);
    for (int i = 0; i < CASES; i++) {
      var key = new SecretKeySpec(bytes(random, 32), "AES");
      byte[] nonce = bytes(random, 12);
      byte[] data = bytes(random, BLOCK * random.nextInt(300));
      var gcm = Cipher.getInstance("AES/GCM/NoPadding");
      gcm.init(Cipher.ENCRYPT_MODE, key, new GCMParameterSpec(128, nonce));
      gcm.updateAAD(data);
      long[] tag = halves(gcm.doFinal());
      var aes = Cipher.getInstance("AES/ECB/NoPadding");
      aes.init(Cipher.ENCRYPT_MODE, key);
      var hashKey = MemorySegment.ofArray(halves(aes.doFinal(new byte[BLOCK])));
      long[] mask = halves(aes.doFinal(ByteBuffer.allocate(BLOCK).put(nonce).putInt(1).array()));
      byte[] lengths = ByteBuffer.allocate(BLOCK).putLong(8L * data.length).array();

      long[] state = new long[2];
      for (byte[] part : new byte[][] {data, lengths}) {
        var input = MemorySegment.ofArray(part);
        call("keelson_ghash", MemorySegment.ofArray(state), hashKey, input, part.length / BLOCK);
      }

      assertThat(state)
          .as("seed %d, case %d", seed, i)
          .containsExactly(tag[0] ^ mask[0], tag[1] ^ mask[1]);
    }
  }

  private static void call(String function, Object... arguments) throws Throwable {
    var types = Stream.of(arguments).map(one -> one instanceof Integer ? JAVA_INT : ADDRESS);
    Linker.nativeLinker()
        .downcallHandle(
            library.findOrThrow(function),
            FunctionDescriptor.ofVoid(types.toArray(MemoryLayout[]::new)),
            Linker.Option.critical(true))
        .invokeWithArguments(arguments);
  }

  private static byte[] bytes(Random random, int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return bytes;
  }

  private static long[] halves(byte[] block) {
    var buffer = ByteBuffer.wrap(block);
    return new long[] {buffer.getLong(), buffer.getLong()};
  }

  /** The key expansion of FIPS 197, section 5.2. */
  private static int[] roundKeys(byte[] key) {
    int length = key.length / 4;
    int[] words = new int[4 * (length + 7)];
    ByteBuffer.wrap(key).asIntBuffer().get(words, 0, length);
    int constant = 1;
    for (int i = length; i < words.length; i++) {
      int word = words[i - 1];
      if (i % length == 0) {
        word = substituted(Integer.rotateLeft(word, 8)) ^ (constant << 24);
        constant = product(constant, 2);
      } else if (length == 8 && i % length == 4) {
        word = substituted(word);
      }
      words[i] = words[i - length] ^ word;
    }
    return words;
  }

  private static int substituted(int word) {
    int result = 0;
    for (int shift = 0; shift < 32; shift += 8) {
      int value = (word >>> shift) & 0xff;
      int inverse = IntStream.range(1, 256).filter(b -> product(value, b) == 1).sum();
      int spread = inverse ^ (inverse << 1) ^ (inverse << 2) ^ (inverse << 3) ^ (inverse << 4);
      result |= ((spread ^ (spread >> 8) ^ 0x63) & 0xff) << shift;
    }
    return result;
  }

  /** In the field of AES. */
  private static int product(int a, int b) {
    return b == 0 ? 0 : ((b & 1) * a) ^ product((a << 1) ^ ((a >> 7) * 0x11b), b >> 1);
  }
}
