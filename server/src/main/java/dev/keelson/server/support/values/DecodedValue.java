package dev.keelson.server.support.values;

import com.google.protobuf.ByteString;

/**
 * A value as a person reads it.
 *
 * @param format how the value is stored
 * @param description the format for people, such as "apps/v1 Deployment (protobuf)"
 * @param utf8 YAML for Kubernetes objects, indented JSON, the text itself, or a hex dump. It may
 *     contain control characters, so whoever displays it must escape them
 * @param masked whether secrets were left out; the stored bytes must then not be shown either
 * @param note what the text omits, or why the value was not decoded; empty if nothing
 */
public record DecodedValue(
    Format format, String description, ByteString utf8, boolean masked, String note) {

  DecodedValue(Format format, String description, String text, boolean masked, String note) {
    this(format, description, ByteString.copyFromUtf8(text), masked, note);
  }

  public String text() {
    return utf8.toStringUtf8();
  }

  /** How a value is stored. */
  public enum Format {
    KUBERNETES_PROTOBUF,
    /** Encrypted at rest by a Kubernetes API server. */
    KUBERNETES_ENCRYPTED,
    /** In Kubernetes' compression frame. The description and the text are those of the content. */
    KUBERNETES_COMPRESSED,
    JSON,
    CBOR,
    TEXT,
    BINARY,
    /** Masked as a whole. */
    HIDDEN
  }
}
