package dev.keelson.tls;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;

import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * The parts of a file in PEM, or the only part of one in DER. Text between the parts is passed over
 * (RFC 7468), as bundles name their authorities there; anything that looks like a damaged part is a
 * fault.
 */
final class PemFile {
  private static final String BEGIN = "-----BEGIN ";
  private static final String END = "-----END ";
  private static final String DASHES = "-----";

  private final SourceFile file;
  private final List<PemPart> parts = new ArrayList<>();

  // Of the part that is being read.
  private String label = "";
  private int beginsAt;
  private boolean encrypted;
  private final StringBuilder body = new StringBuilder();

  private PemFile(SourceFile file) {
    this.file = file;
  }

  static List<PemPart> parse(SourceFile file) throws TlsException {
    if (DerElement.isOne(file.bytes())) {
      return List.of(new PemPart(PemPart.DER, 1, false, file.bytes()));
    }
    return new PemFile(file).parts();
  }

  /**
   * Returns the first part that is DER or has a wanted label. A key is also found in a file that is
   * otherwise malformed, or whose line breaks were lost, as when it came from a variable.
   */
  static Optional<PemPart> findKey(SourceFile file, Predicate<String> wanted) throws TlsException {
    try {
      return parse(file).stream()
          .filter(part -> part.isDer() || wanted.test(part.label()))
          .findFirst()
          .or(() -> findAnywhere(file, wanted));
    } catch (TlsException e) {
      return Optional.of(findAnywhere(file, wanted).orElseThrow(() -> e));
    }
  }

  private static Optional<PemPart> findAnywhere(SourceFile file, Predicate<String> wanted) {
    var block =
        Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----([A-Za-z0-9+/=\\s]+)-----END \\1-----");
    try {
      return block
          .matcher(text(file.bytes()))
          .results()
          .filter(found -> wanted.test(found.group(1)))
          .findFirst()
          .map(
              found ->
                  new PemPart(
                      found.group(1), 1, false, Base64.getMimeDecoder().decode(found.group(2))));
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  private List<PemPart> parts() throws TlsException {
    int number = 0;
    for (String line : text(file.bytes()).lines().toList()) {
      number++;
      if (beginsAt > 0) {
        inside(line.strip(), number);
      } else {
        outside(line.strip(), number);
      }
    }
    if (beginsAt > 0) {
      throw unfinished();
    }
    return parts;
  }

  /** Editors and shells of Windows begin a file with a mark of its encoding. */
  private static String text(byte[] bytes) {
    if (startsWith(bytes, 0xff, 0xfe)) {
      return new String(bytes, 2, bytes.length - 2, UTF_16LE);
    }
    if (startsWith(bytes, 0xfe, 0xff)) {
      return new String(bytes, 2, bytes.length - 2, UTF_16BE);
    }
    int mark = startsWith(bytes, 0xef, 0xbb, 0xbf) ? 3 : 0;
    return new String(bytes, mark, bytes.length - mark, ISO_8859_1);
  }

  private static boolean startsWith(byte[] bytes, int... start) {
    if (bytes.length < start.length) {
      return false;
    }
    for (int i = 0; i < start.length; i++) {
      if ((bytes[i] & 0xff) != start[i]) {
        return false;
      }
    }
    return true;
  }

  private void outside(String line, int number) throws TlsException {
    if (line.startsWith(BEGIN) && line.endsWith(DASHES)) {
      label = line.substring(BEGIN.length(), line.length() - DASHES.length());
      beginsAt = number;
      encrypted = false;
      body.setLength(0);
    } else if (line.startsWith(END)) {
      throw file.fault("line " + number + " has a PEM END marker without a BEGIN marker");
    } else if (line.chars().anyMatch(c -> c < ' ' && c != '\t' && c != '\f')) {
      throw file.fault("line " + number + " contains binary data");
    }
  }

  private void inside(String line, int number) throws TlsException {
    if (line.startsWith(END)) {
      if (!line.equals(END + label + DASHES)) {
        throw unfinished();
      }
      parts.add(new PemPart(label, beginsAt, encrypted, decoded()));
      beginsAt = 0;
    } else if (line.startsWith(BEGIN)) {
      throw unfinished();
    } else if (line.indexOf(':') >= 0) {
      encrypted |= line.startsWith("Proc-Type") && line.contains("ENCRYPTED");
    } else if (isBase64(line)) {
      body.append(line);
    } else {
      throw file.fault("line " + number + " is not Base64");
    }
  }

  private static boolean isBase64(String line) {
    return line.chars().allMatch(c -> (c < 0x80 && Character.isLetterOrDigit(c)) || isSign(c));
  }

  private static boolean isSign(int c) {
    return c == '+' || c == '/' || c == '=';
  }

  private byte[] decoded() throws TlsException {
    try {
      return Base64.getDecoder().decode(body.toString());
    } catch (IllegalArgumentException e) {
      throw file.fault(described() + " is not Base64", e);
    }
  }

  private TlsException unfinished() {
    return file.fault(described() + " has no END marker");
  }

  private String described() {
    return "the " + label + " at line " + beginsAt;
  }
}
