package dev.keelson.server.support.values;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import com.google.protobuf.ByteString;
import dev.keelson.server.support.values.DecodedValue.Format;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Decodes a value as Kubernetes protobuf, JSON, CBOR or text, and otherwise dumps it as hex. A
 * value in Kubernetes' compression frame is treated like its content. Masks protect against
 * onlookers; only permissions protect the data. Thread-safe, and accepts any bytes.
 */
public final class ValueDecoder {
  private static final int MAX_STRUCTURED_BYTES = 4 << 20;
  private static final int MAX_HEX_BYTES = 256 << 10;

  /** Of Kubernetes and of OpenShift. */
  private static final List<ByteString> SECRET_PREFIXES =
      List.of(
          ByteString.copyFromUtf8("/registry/secrets/"),
          ByteString.copyFromUtf8("/kubernetes.io/secrets/"));

  private static final Pattern ENCRYPTED = Pattern.compile("k8s:enc:(\\w+):(v\\d+):([ -9;-~]*):");
  private static final Pattern SECRET_KIND = Pattern.compile("Secret(List)?(?![A-Za-z])");
  private static final String MAY_BE_SECRET =
      "It is masked as a whole, because it may be a Kubernetes Secret.";
  private static final byte ESCAPE = 0x1b;

  private final List<ByteString> maskedPrefixes;

  /** The values of keys under these prefixes are masked as a whole. */
  public ValueDecoder(List<ByteString> maskedPrefixes) {
    this.maskedPrefixes = List.copyOf(maskedPrefixes);
  }

  /** Whether the stored bytes may be shown or searched only on a request to reveal them. */
  public boolean isMasked(ByteString key, ByteString value) {
    return visibleContent(key, value).isEmpty();
  }

  /** The bytes to search or compare, without a compression frame. Empty if the value is masked. */
  public Optional<ByteString> visibleContent(ByteString key, ByteString value) {
    ByteString content;
    try {
      content = CompressionFrame.unpack(value);
    } catch (UndecodableException e) {
      return Optional.empty();
    }
    // JSON can spell the kind with escapes.
    boolean candidate =
        isUnder(key, maskedPrefixes)
            || isUnder(key, SECRET_PREFIXES)
            || mentionsSecret(content)
            || (JsonValues.resembles(content) && hasWord(content, "\\u00"));
    return candidate && decode(key, content, false).masked()
        ? Optional.empty()
        : Optional.of(content);
  }

  /** How a value is shown. JSON and YAML apply only to structured values. */
  public enum Syntax {
    AUTO,
    JSON,
    YAML,
    HEX
  }

  public DecodedValue decode(ByteString key, ByteString value, boolean reveal) {
    return decode(key, value, reveal, Syntax.AUTO);
  }

  /** A masked value is never shown as hex. */
  public DecodedValue decode(ByteString key, ByteString value, boolean reveal, Syntax syntax) {
    var decoded = asText(key, value, reveal, syntax);
    return syntax == Syntax.HEX && !decoded.masked()
        ? hex(decoded.format(), decoded.description(), value, "")
        : decoded;
  }

  private DecodedValue asText(ByteString key, ByteString value, boolean reveal, Syntax syntax) {
    if (!reveal && isUnder(key, maskedPrefixes)) {
      return hidden("The values under this prefix are masked.");
    }
    if (!CompressionFrame.resembles(value)) {
      return contentAsText(key, value, reveal, syntax);
    }
    try {
      var inner = contentAsText(key, CompressionFrame.unpack(value), reveal, syntax);
      // Not the content's format, because clients print and edit the stored bytes of JSON and text.
      var format = inner.format() == Format.HIDDEN ? Format.HIDDEN : Format.KUBERNETES_COMPRESSED;
      return new DecodedValue(
          format, inner.description(), inner.utf8(), inner.masked(), inner.note());
    } catch (UndecodableException e) {
      return reveal ? unstructured(value, noteOf(e)) : hidden(noteOf(e) + MAY_BE_SECRET);
    }
  }

  private static DecodedValue contentAsText(
      ByteString key, ByteString value, boolean reveal, Syntax syntax) {
    var encrypted = ENCRYPTED.matcher(latin1(head(value, 512)));
    if (encrypted.lookingAt()) {
      String text =
          "provider: %s %s\nkey: %s\n"
              .formatted(encrypted.group(1), encrypted.group(2), encrypted.group(3));
      String note = "The API server encrypted this value, and only it has the key.";
      return new DecodedValue(Format.KUBERNETES_ENCRYPTED, "encrypted", text, false, note);
    }
    var format = formatOf(value);
    String note = "";
    try {
      if (format != Format.BINARY) {
        var tree = parse(format, value);
        if (!reveal
            && !isSecret(tree)
            && format != Format.KUBERNETES_PROTOBUF
            && containsSecret(tree)) {
          return hidden("It is masked as a whole, because it contains a Kubernetes Secret.");
        }
        if (reveal || isSecret(tree) || !isUnder(key, SECRET_PREFIXES)) {
          return structured(format, tree, !reveal && isSecret(tree), syntax);
        }
      }
    } catch (UndecodableException e) {
      // One in four random values starts like CBOR.
      if (format != Format.CBOR || CborValues.isSelfDescribed(value)) {
        note = noteOf(e);
      }
    }
    if (!reveal
        && (isUnder(key, SECRET_PREFIXES)
            || ((format == Format.BINARY || !note.isEmpty()) && mentionsSecret(value)))) {
      return hidden(note + MAY_BE_SECRET);
    }
    return unstructured(value, note);
  }

  private static String noteOf(UndecodableException failure) {
    return "The value was not decoded, because " + failure.getMessage() + ". ";
  }

  private static Format formatOf(ByteString value) {
    if (KubernetesProtobuf.resembles(value)) {
      return Format.KUBERNETES_PROTOBUF;
    }
    if (JsonValues.resembles(value)) {
      return Format.JSON;
    }
    return CborValues.resembles(value) ? Format.CBOR : Format.BINARY;
  }

  private static JsonElement parse(Format format, ByteString value) throws UndecodableException {
    if (value.size() > MAX_STRUCTURED_BYTES) {
      throw new UndecodableException("it is larger than 4 MiB");
    }
    return switch (format) {
      case JSON -> JsonValues.parse(value, new DecodeBudget(), 0);
      case CBOR -> CborValues.parse(value, new DecodeBudget(), 0);
      default -> KubernetesProtobuf.parse(value);
    };
  }

  private static DecodedValue structured(
      Format format, JsonElement tree, boolean mask, Syntax syntax) throws UndecodableException {
    boolean protobuf = format == Format.KUBERNETES_PROTOBUF;
    String apiVersion = string(tree, "apiVersion");
    String kind = string(tree, "kind");
    if (!protobuf && (apiVersion.isEmpty() || kind.isEmpty())) {
      String text = syntax == Syntax.YAML ? Rendering.yaml(tree) : Rendering.json(tree);
      return new DecodedValue(format, format.name(), text, false, "");
    }
    var metadata = child(tree, "metadata");

    String note = "";
    if (protobuf && !KubernetesSchema.knows(KubernetesSchema.typeOf(apiVersion, kind))) {
      note = "This version of Keelson does not know the type, so fields are shown by number.";
    } else if (metadata.remove("managedFields") != null) {
      note = "managedFields is omitted, as in kubectl.";
    }
    String description = "%s %s (%s)".formatted(apiVersion, kind, protobuf ? "protobuf" : format);
    var shown = mask ? SecretMask.apply(tree) : tree;
    String text = syntax == Syntax.JSON ? Rendering.json(shown) : Rendering.yaml(shown);
    return new DecodedValue(format, description, text, mask, note);
  }

  private static boolean isSecret(JsonElement tree) {
    return string(tree, "kind").equals("Secret") && string(tree, "apiVersion").equals("v1");
  }

  /** Whether a list or another object has a Secret's data within it. A reference has no data. */
  private static boolean containsSecret(JsonElement tree) {
    if (tree instanceof JsonObject object) {
      return (isSecret(object) && (object.has("data") || object.has("stringData")))
          || (string(object, "kind").equals("SecretList") && object.has("items"))
          || object.asMap().values().stream().anyMatch(ValueDecoder::containsSecret);
    }
    return tree instanceof JsonArray list
        && list.asList().stream().anyMatch(ValueDecoder::containsSecret);
  }

  private static DecodedValue unstructured(ByteString value, String note) {
    return value.isValidUtf8() && !hasControlCharacter(value)
        ? new DecodedValue(Format.TEXT, "text", value, false, note.strip())
        : hex(Format.BINARY, "binary", value, note);
  }

  /** White space and the escape that starts a colour code do not count. */
  private static boolean hasControlCharacter(ByteString value) {
    for (var bytes = value.iterator(); bytes.hasNext(); ) {
      byte next = bytes.nextByte();
      if (next >= 0 && next < ' ' && (next < '\t' || next > '\r') && next != ESCAPE) {
        return true;
      }
    }
    return false;
  }

  private static DecodedValue hex(
      Format format, String description, ByteString value, String note) {
    String cut = value.size() > MAX_HEX_BYTES ? "Only the first 256 KiB are shown." : "";
    String dump = Rendering.hex(head(value, MAX_HEX_BYTES));
    return new DecodedValue(format, description, dump, false, (note + cut).strip());
  }

  private static DecodedValue hidden(String note) {
    return new DecodedValue(Format.HIDDEN, "masked", SecretMask.TEXT + "\n", true, note);
  }

  /** True for every Secret, and for few other values. */
  private static boolean mentionsSecret(ByteString value) {
    if (!hasWord(value, "Secret")) {
      return false; // before any copy of a large value
    }
    var format = formatOf(value);
    if (format == Format.BINARY) {
      return YamlSecrets.occurIn(withoutNul(value));
    }
    String text =
        format == Format.KUBERNETES_PROTOBUF ? latin1(head(value, 32)) : withoutNul(value);
    // In CBOR, the next field's header follows the kind, and may look like a letter.
    return format == Format.CBOR ? text.contains("Secret") : SECRET_KIND.matcher(text).find();
  }

  /** Skips NUL bytes. The word's first letter must not occur again in it. */
  private static boolean hasWord(ByteString value, String word) {
    int matched = 0;
    for (var bytes = value.iterator(); bytes.hasNext() && matched < word.length(); ) {
      byte next = bytes.nextByte();
      if (next == word.charAt(matched)) {
        matched++;
      } else if (next != 0) {
        matched = next == word.charAt(0) ? 1 : 0;
      }
    }
    return matched == word.length();
  }

  private static boolean isUnder(ByteString key, List<ByteString> prefixes) {
    return prefixes.stream().anyMatch(key::startsWith);
  }

  private static JsonObject child(JsonElement parent, String name) {
    return parent instanceof JsonObject object && object.get(name) instanceof JsonObject child
        ? child
        : new JsonObject();
  }

  private static String string(JsonElement parent, String name) {
    return parent instanceof JsonObject object && object.get(name) instanceof JsonPrimitive value
        ? value.getAsString()
        : "";
  }

  private static ByteString head(ByteString value, int bytes) {
    return value.substring(0, Math.min(bytes, value.size()));
  }

  /** Makes UTF-16 read like ASCII, as it does in a hex dump. */
  private static String withoutNul(ByteString value) {
    var kept = new StringBuilder(value.size()); // String.replace would need an int for each NUL
    for (var bytes = value.iterator(); bytes.hasNext(); ) {
      byte next = bytes.nextByte();
      if (next != 0) {
        kept.append((char) Byte.toUnsignedInt(next));
      }
    }
    return kept.toString();
  }

  private static String latin1(ByteString value) {
    return value.toString(StandardCharsets.ISO_8859_1);
  }
}
