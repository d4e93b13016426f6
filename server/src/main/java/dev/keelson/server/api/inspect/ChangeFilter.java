package dev.keelson.server.api.inspect;

import com.google.common.base.Ascii;
import com.google.protobuf.ByteString;
import dev.keelson.api.inspect.ChangesRequest;
import dev.keelson.api.inspect.ChangesRequest.Kind;
import dev.keelson.api.inspect.KeyChangeOrBuilder;
import dev.keelson.api.net.ClientSelectors;
import dev.keelson.api.quota.ClientSelector;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** The changes that one call of Inspect.Changes asks for. */
final class ChangeFilter {
  private static final int MAX_TEXT_BYTES = 1_024;

  private final ChangesRequest request;
  private final Origins origins;
  private final Optional<ClientSelector> client;
  private final String text;
  private long lastRevision;
  private boolean lastIsOfClient;

  ChangeFilter(ChangesRequest request, Origins origins) {
    if (request.getKeyText().size() > MAX_TEXT_BYTES) {
      throw InspectException.invalid("key_text must have at most " + MAX_TEXT_BYTES + " bytes");
    }
    if (request.getKindsList().contains(Kind.UNKNOWN)
        || request.getKindsList().contains(Kind.UNRECOGNIZED)) {
      throw InspectException.invalid("kinds must be CREATE, UPDATE or DELETE");
    }
    this.request = request;
    this.origins = origins;
    this.text = folded(request.getKeyText());
    try {
      this.client =
          request.hasClient()
              ? Optional.of(ClientSelectors.canonical(request.getClient()))
              : Optional.empty();
    } catch (IllegalArgumentException e) {
      throw InspectException.invalid(String.valueOf(e.getMessage()));
    }
  }

  private static String folded(ByteString bytes) {
    return Ascii.toLowerCase(bytes.toString(StandardCharsets.ISO_8859_1));
  }

  /** Whether the request asks for more than a prefix. */
  boolean isActive() {
    return client.isPresent() || request.getKindsCount() > 0 || !text.isEmpty();
  }

  boolean accepts(long revision, ByteString key, KeyChangeOrBuilder change) {
    Kind kind =
        change.getDeleted() ? Kind.DELETE : change.getVersion() == 1 ? Kind.CREATE : Kind.UPDATE;
    return key.startsWith(request.getPrefix())
        && (request.getKindsCount() == 0 || request.getKindsList().contains(kind))
        && (text.isEmpty() || folded(key).contains(text))
        && (client.isEmpty() || isWrittenBy(client.get(), revision));
  }

  private boolean isWrittenBy(ClientSelector selector, long revision) {
    if (revision != lastRevision) {
      lastRevision = revision;
      lastIsOfClient =
          origins
              .of(revision)
              .filter(
                  origin ->
                      ClientSelectors.matches(selector, origin.getUser(), origin.getAddress()))
              .isPresent();
    }
    return lastIsOfClient;
  }
}
