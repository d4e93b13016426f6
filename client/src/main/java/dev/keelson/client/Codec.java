package dev.keelson.client;

import java.util.function.Function;

/**
 * Converts values to and from bytes. Implementations must be stateless, because many threads use a
 * codec concurrently, and {@code decode(encode(x))} must equal {@code x}.
 *
 * @param <T> the type of the values
 */
public interface Codec<T> {
  Codec<Bytes> BYTES = of(Function.identity(), Function.identity());
  Codec<String> UTF8 = of(Bytes::of, Bytes::utf8);

  /** Encodes numbers as decimal text, which other tools can read. */
  Codec<Long> LONG = of(n -> Bytes.of(Long.toString(n)), bytes -> Long.valueOf(bytes.utf8()));

  /** Encodes a value for storage. */
  Bytes encode(T value);

  /**
   * Decodes a value. If this method throws a runtime exception for invalid bytes, the exception
   * propagates to the caller that reads the value.
   */
  T decode(Bytes bytes);

  /** Returns a codec that uses the two functions. */
  static <T> Codec<T> of(Function<T, Bytes> encode, Function<Bytes, T> decode) {
    return new Codec<>() {
      @Override
      public Bytes encode(T value) {
        return encode.apply(value);
      }

      @Override
      public T decode(Bytes bytes) {
        return decode.apply(bytes);
      }
    };
  }
}
