package dev.keelson.cli.ctl;

import com.google.protobuf.ByteString;
import dev.keelson.cli.ctl.print.RawText;
import java.util.List;

/**
 * The range of keys of a command.
 *
 * @param end empty for a single key
 */
public record KeySpan(ByteString key, ByteString end) {
  /** As the key it means the first key; as the end it means no end. */
  static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

  static final Flag PREFIX = Flag.on("prefix", "select all keys with KEY as their prefix");
  static final Flag FROM_KEY = Flag.on("from-key", "select all keys greater than or equal to KEY");

  static KeySpan of(String command, Arguments arguments) throws CtlException {
    return of(command, arguments.words(), arguments);
  }

  static KeySpan of(String command, List<String> words, Arguments arguments) throws CtlException {
    if (words.isEmpty() || words.size() > 2) {
      throw CtlException.badArgs(
          command + " command needs one argument as key and an optional argument as range_end");
    }
    boolean prefix = arguments.isOn(PREFIX.name());
    boolean fromKey = arguments.isOn(FROM_KEY.name());
    if (prefix && fromKey) {
      throw CtlException.badArgs(
          "`--prefix` and `--from-key` cannot be set at the same time, choose one");
    }
    if ((prefix || fromKey) && words.size() > 1) {
      throw CtlException.badArgs(
          "too many arguments, only accept one argument when `--prefix` or `--from-key` is set");
    }
    ByteString key = RawText.bytes(words.getFirst());
    if (!prefix && !fromKey) {
      return words.size() > 1 ? new KeySpan(key, RawText.bytes(words.get(1))) : single(key);
    }
    return prefix || key.isEmpty() ? prefixOrAll(key) : new KeySpan(key, ZERO);
  }

  public static KeySpan single(ByteString key) {
    return new KeySpan(key, ByteString.EMPTY);
  }

  /** Includes both keys. */
  public static KeySpan between(ByteString first, ByteString last) {
    return first.equals(last) ? single(first) : new KeySpan(first, last.concat(ZERO));
  }

  /** All keys with this prefix, or every key if the prefix is empty. */
  public static KeySpan prefixOrAll(ByteString prefix) {
    return prefix.isEmpty() ? new KeySpan(ZERO, ZERO) : prefix(prefix);
  }

  /** All keys with this prefix. The server rejects the range of an empty prefix. */
  static KeySpan prefix(ByteString prefix) {
    return new KeySpan(prefix, endOfPrefix(prefix));
  }

  public boolean contains(ByteString other) {
    var order = ByteString.unsignedLexicographicalComparator();
    return end.isEmpty()
        ? key.equals(other)
        : order.compare(key, other) <= 0 && (end.equals(ZERO) || order.compare(other, end) < 0);
  }

  /** The longest prefix that all keys of this range share; may be empty. */
  ByteString enclosingPrefix() {
    ByteString prefix = key;
    // The range extends beyond a prefix if it contains the first key after that prefix.
    while (!prefix.isEmpty() && contains(endOfPrefix(prefix))) {
      prefix = prefix.substring(0, prefix.size() - 1);
    }
    return prefix;
  }

  /** The first key after all those with this prefix. */
  private static ByteString endOfPrefix(ByteString prefix) {
    for (int last = prefix.size() - 1; last >= 0; last--) {
      byte next = (byte) (prefix.byteAt(last) + 1);
      if (next != 0) {
        return prefix.substring(0, last).concat(ByteString.copyFrom(new byte[] {next}));
      }
    }
    return ZERO;
  }
}
