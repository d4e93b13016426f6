package dev.keelson.client.socket;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Comparator;
import java.util.stream.IntStream;

/** The Huffman code for header texts (RFC 7541, appendix B). */
final class Huffman {
  /** The length of each byte's code in bits, and last that of the end: 'A' for 5, 'B' for 6... */
  private static final String LENGTHS =
      "ISXXXXXXXTZXXZXXXXXXXXZXXXXXXXXXBFFHIBDGFFDGDBBBAAABBBBBBBCDKBHF"
          + "IBCCCCCCCCCCCCCCCCCCCCCCDCDIOIJBKABABABBBACCBBBABCBAABCCCCCKGJIX"
          + "PRPPRRRSRSSSSSTSTTRSTSSSSQRSRSSTRQPRRSSQSRRTQRSSQQRQSRSSPRRRSRRS"
          + "VVPORSRUVVVWWVTUOQVWWVWTQQVVXWWWPTPQRQQSRRUUTTVSVWVVWWWWWXWWWWWVZ";

  private static final int SHORTEST = 5;
  private static final int LONGEST = 30;
  private static final int BYTES = 256;

  /** The bytes in the order of their codes. */
  private static final int[] SYMBOLS =
      IntStream.range(0, BYTES)
          .boxed()
          .sorted(Comparator.comparingInt(Huffman::bits))
          .mapToInt(Integer::intValue)
          .toArray();

  private Huffman() {}

  private static int bits(int symbol) {
    return LENGTHS.charAt(symbol) - 'A' + SHORTEST;
  }

  static byte[] decode(byte[] coded) throws IOException {
    var plain = new ByteArrayOutputStream(2 * coded.length);
    var code = new Code();
    for (byte next : coded) {
      for (int bit = 7; bit >= 0; bit--) {
        code.add(next >> bit & 1, plain);
      }
    }
    if (!code.isPadding()) {
      throw new IOException("malformed HTTP/2 headers: invalid Huffman padding");
    }
    return plain.toByteArray();
  }

  /**
   * The bits of one symbol read so far. The code is canonical: codes of one length are consecutive
   * in the order of their bytes, and the first of a length follows the last of the length before,
   * with one bit more.
   */
  private static final class Code {
    private int value;
    private int bits;

    /** The first code of this length, and the index of its byte in {@link #SYMBOLS}. */
    private int first;

    private int place;

    void add(int bit, ByteArrayOutputStream plain) throws IOException {
      value = value << 1 | bit;
      first <<= 1;
      bits++;
      if (bits > LONGEST) {
        throw new IOException("malformed HTTP/2 headers: invalid Huffman code");
      }
      int symbol = place + value - first;
      if (symbol < BYTES && bits(SYMBOLS[symbol]) == bits) {
        plain.write(SYMBOLS[symbol]);
        value = 0;
        bits = 0;
        first = 0;
        place = 0;
        return;
      }
      while (place < BYTES && bits(SYMBOLS[place]) == bits) {
        place++;
        first++;
      }
    }

    /** Whether the rest is padding: ones, fewer than 8. */
    boolean isPadding() {
      return bits < Byte.SIZE && value == (1 << bits) - 1;
    }
  }
}
