package dev.keelson.server.api.audit;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.keelson.api.etcdserverpb.TxnRequest;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Decides whether a read covers any key under the audited prefixes. */
final class AuditedReads {
  private static final Comparator<ByteString> ORDER =
      ByteString.unsignedLexicographicalComparator();

  /** As the end of a range: all keys from the first one on. */
  private static final ByteString NO_END = ByteString.copyFrom(new byte[1]);

  private static final ByteString SLASH = ByteString.copyFromUtf8("/");

  private final List<ByteString> prefixes;

  AuditedReads(List<String> prefixes) {
    this.prefixes = prefixes.stream().map(ByteString::copyFromUtf8).toList();
  }

  boolean covers(Object request) {
    if (prefixes.isEmpty() || !(request instanceof Message message)) {
      return false;
    }
    if (request instanceof TxnRequest txn) {
      return Operation.all(txn).anyMatch(operation -> covers(operation.request()));
    }
    var key = field(message, "key");
    if (key.isPresent()) {
      var end = field(message, "range_end").orElse(ByteString.EMPTY);
      return prefixes.stream().anyMatch(prefix -> overlaps(key.get(), end, prefix));
    }
    // The keys of an election begin with its name and a slash.
    return field(message, "prefix")
        .or(() -> field(message, "name").map(name -> name.concat(SLASH)))
        .stream()
        .anyMatch(
            read ->
                prefixes.stream()
                    .anyMatch(prefix -> read.startsWith(prefix) || prefix.startsWith(read)));
  }

  private static boolean overlaps(ByteString key, ByteString end, ByteString prefix) {
    return key.startsWith(prefix)
        || (ORDER.compare(key, prefix) < 0
            && (end.equals(NO_END) || ORDER.compare(prefix, end) < 0));
  }

  private static Optional<ByteString> field(Message message, String name) {
    var field = message.getDescriptorForType().findFieldByName(name);
    return field != null && message.getField(field) instanceof ByteString bytes
        ? Optional.of(bytes)
        : Optional.empty();
  }
}
