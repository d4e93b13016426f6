package dev.keelson.server.api.inspect;

import com.google.protobuf.ByteString;
import dev.keelson.api.inspect.Cursor;
import dev.keelson.api.inspect.Hit;
import dev.keelson.api.inspect.SearchRequest;
import dev.keelson.api.inspect.SearchResponse;
import dev.keelson.server.state.apply.WireBytes;
import dev.keelson.server.support.values.ValueDecoder;
import dev.keelson.storage.mvcc.KeyVersion;
import dev.keelson.storage.mvcc.StoreBrowser;
import java.nio.charset.StandardCharsets;

/** One call of Inspect.Search. Keys come first, because each value is a separate lookup. */
final class TextSearch {
  private static final int MAX_HITS = 100;
  private static final int MAX_TEXT_BYTES = 1024;
  private static final int CONTEXT_BYTES = 48;

  private final SearchRequest request;
  private final Inspection on;
  private final ValueDecoder decoder;
  private final StoreBrowser browser;
  private final String text;
  private final SearchResponse.Builder response = SearchResponse.newBuilder();

  TextSearch(SearchRequest request, Inspection on, ValueDecoder decoder) {
    if (request.getText().isEmpty() || request.getText().size() > MAX_TEXT_BYTES) {
      throw InspectException.invalid("the search text must have 1 to 1024 bytes");
    }
    this.request = request;
    this.on = on;
    this.decoder = decoder;
    this.browser = on.view().content().browser();
    this.text = comparable(request.getText(), request.getMatchCase());
  }

  SearchResponse read() {
    var readable = on.readable().requireSome(WireBytes.of(request.getPrefix()));
    int limit = Requests.limit("limit", request.getLimit(), MAX_HITS, MAX_HITS);
    var cursor = Requests.cursor(request.getCursor());
    boolean inValues = cursor.getInValues();
    try (var keys = browser.keys(readable, on.view().revision(), false)) {
      keys.skipTo(WireBytes.of(cursor.getKey()));
      do {
        keys.step().ifPresent(inValues ? this::searchValue : this::searchKey);
        on.budget().spend(keys.position().length());
      } while (!keys.isDone() && response.getHitsCount() < limit && !on.budget().isSpent());
      var next = Cursor.newBuilder();
      if (!keys.isDone()) {
        next.setKey(WireBytes.of(keys.position())).setInValues(inValues);
      } else if (!inValues && !request.getKeysOnly()) {
        next.setInValues(true);
      }
      return response.setHeader(on.header()).setCursor(next.build().toByteString()).build();
    }
  }

  private void searchKey(KeyVersion found) {
    response.setKeysExamined(response.getKeysExamined() + 1);
    if (indexIn(WireBytes.of(found.key())) >= 0) {
      addHit(found);
    }
  }

  private void searchValue(KeyVersion found) {
    var key = WireBytes.of(found.key());
    if (indexIn(key) >= 0) {
      return;
    }
    var stored = WireBytes.of(browser.value(found));
    var visible = decoder.visibleContent(key, stored);
    on.budget().spend(Math.max(stored.size(), visible.orElse(stored).size()));
    if (visible.isEmpty()) {
      response.setValuesMasked(response.getValuesMasked() + 1);
      return;
    }
    var value = visible.get();
    response.setValuesExamined(response.getValuesExamined() + 1);
    int at = indexIn(value);
    if (at >= 0) {
      int from = Math.max(0, at - CONTEXT_BYTES);
      int to = Math.min(value.size(), at + text.length() + CONTEXT_BYTES);
      // A copy, so that the response does not keep the whole value in memory.
      var excerpt = ByteString.copyFrom(value.substring(from, to).toByteArray());
      addHit(found).setInValue(true).setExcerpt(excerpt).setExcerptOffset(at - from);
    }
  }

  private Hit.Builder addHit(KeyVersion found) {
    return response
        .addHitsBuilder()
        .setKey(WireBytes.of(found.key()))
        .setModRevision(found.revision().main());
  }

  private int indexIn(ByteString bytes) {
    return comparable(bytes, request.getMatchCase()).indexOf(text);
  }

  /** One character for each byte, so that an index in the result is an index in the bytes. */
  private static String comparable(ByteString bytes, boolean matchCase) {
    byte[] copy = bytes.toByteArray();
    for (int i = 0; !matchCase && i < copy.length; i++) {
      if (copy[i] >= 'A' && copy[i] <= 'Z') {
        copy[i] = (byte) Character.toLowerCase(copy[i]);
      }
    }
    return new String(copy, StandardCharsets.ISO_8859_1);
  }
}
