package dev.keelson.server.api.inspect;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import dev.keelson.api.inspect.ValueRequest;
import dev.keelson.api.inspect.ValueResponse;
import dev.keelson.api.status.EtcdError;
import dev.keelson.server.state.apply.WireBytes;
import dev.keelson.server.state.auth.SafeName;
import dev.keelson.server.support.values.DecodedValue;
import dev.keelson.server.support.values.ValueDecoder;
import dev.keelson.server.support.values.ValueDecoder.Syntax;
import dev.keelson.storage.mvcc.Revision;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Inspect.Value and Inspect.Reveal. */
record ValueReader(ValueDecoder decoder, boolean reveals) {
  private static final Logger log = LoggerFactory.getLogger(ValueReader.class);
  private static final int PIECE_BYTES = 256 << 10;
  private static final int LOGGED_KEY_BYTES = 512;

  ValueResponse read(ValueRequest request, Inspection on) {
    var key = Requests.key(request.getKey(), on);
    long revision = Requests.revision(request.getRevision(), on);
    var browser = on.view().content().browser();
    var found =
        browser.versions(key, new Revision(revision, Integer.MAX_VALUE), 1).stream().findFirst();
    if (found.isEmpty() && revision < on.compactRevision()) {
      throw new InspectException(EtcdError.COMPACTED);
    }
    var response =
        ValueResponse.newBuilder().setHeader(on.header()).setCompactRevision(on.compactRevision());
    if (found.isEmpty() || found.get().isDelete()) {
      return response.build();
    }
    response.setVersion(new Origins(on).describe(found.get()));
    var value = WireBytes.of(browser.value(found.get()));
    setPiece(response, render(request, value, response), request);
    if (reveals && decoder.isMasked(request.getKey(), value)) {
      var name = request.getKey().substring(0, Math.min(key.length(), LOGGED_KEY_BYTES));
      log.info(
          "revealed the masked value of \"{}\" at revision {} to user {} at {}",
          TextFormat.escapeBytes(name),
          response.getVersion().getRevision(),
          SafeName.of(on.client().name()),
          on.client().address());
    }
    return response.build();
  }

  private ByteString render(
      ValueRequest request, ByteString value, ValueResponse.Builder response) {
    var syntax =
        switch (request.getRendering()) {
          case AUTO, RAW -> Syntax.AUTO;
          case JSON -> Syntax.JSON;
          case YAML -> Syntax.YAML;
          case HEX -> Syntax.HEX;
          case UNRECOGNIZED -> throw InspectException.invalid("unknown rendering");
        };
    var decoded = decoder.decode(request.getKey(), value, reveals, syntax);
    response
        .setFormat(nameOf(decoded.format()))
        .setKind(decoded.description())
        .setProblem(decoded.note())
        .setMasked(decoded.masked());
    if (request.getRendering() == ValueRequest.Rendering.RAW) {
      return decoded.masked() ? ByteString.EMPTY : value;
    }
    return decoded.utf8();
  }

  private static String nameOf(DecodedValue.Format format) {
    return switch (format) {
      case KUBERNETES_PROTOBUF -> "kubernetes";
      case KUBERNETES_ENCRYPTED -> "encrypted";
      case KUBERNETES_COMPRESSED -> "compressed";
      case JSON -> "json";
      case CBOR -> "cbor";
      case TEXT -> "text";
      case BINARY -> "binary";
      case HIDDEN -> "masked";
    };
  }

  private static void setPiece(
      ValueResponse.Builder response, ByteString all, ValueRequest request) {
    if (request.getOffset() < 0 || request.getOffset() > all.size()) {
      throw InspectException.invalid("offset must be between 0 and " + all.size());
    }
    int from = (int) request.getOffset();
    int to = from + Math.min(PIECE_BYTES, all.size() - from);
    boolean isText = request.getRendering() != ValueRequest.Rendering.RAW;
    while (isText && to < all.size() && (all.byteAt(to) & 0xc0) == 0x80) {
      to--; // a UTF-8 continuation byte
    }
    response
        .setContent(all.substring(from, to))
        .setContentBytes(all.size())
        .setNextOffset(to < all.size() ? to : 0);
  }
}
