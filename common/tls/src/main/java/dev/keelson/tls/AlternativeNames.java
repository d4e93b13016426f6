package dev.keelson.tls;

import static dev.keelson.tls.DerReader.require;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;

/** The subject alternative names of the four types that Go understands. */
record AlternativeNames(
    List<String> dnsNames, List<byte[]> addresses, List<String> emails, List<String> uris) {
  static final AlternativeNames NONE =
      new AlternativeNames(List.of(), List.of(), List.of(), List.of());

  static final int EMAIL = 0x81;
  static final int DNS_NAME = 0x82;
  static final int URI = 0x86;
  static final int IP_ADDRESS = 0x87;

  /** Scheme, authority, path, query and fragment (RFC 3986, appendix B). */
  private static final Pattern URI_PARTS =
      Pattern.compile("([A-Za-z][A-Za-z0-9+.-]*:)?(?://([^/?#]*))?([^?#]*)[^#]*(.*)");

  private static final Pattern AUTHORITY =
      Pattern.compile(
          "(?:[\\w.:~!$&'()*+,;=%@-]*@)?(\\[[0-9A-Fa-f:.]+]|[\\w.~!$&'()*+,;=<>\"-]*)(?::\\d*)?");

  private static final Pattern BAD_ESCAPE = Pattern.compile("%(?!\\p{XDigit}{2})");

  static AlternativeNames read(DerReader value) throws IOException {
    var names =
        new AlternativeNames(
            new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    for (var list = value.sequence(); list.hasNext(); ) {
      var name = list.next();
      byte[] content = name.content();
      switch (name.tag()) {
        case DNS_NAME -> names.dnsNames.add(ascii(content));
        case EMAIL -> names.emails.add(ascii(content));
        case URI -> {
          require(isDomain(hostOf(ascii(content))), "invalid host in a URI");
          names.uris.add(ascii(content));
        }
        case IP_ADDRESS -> {
          require(content.length == 4 || content.length == 16, "invalid IP address");
          names.addresses.add(content);
        }
        default -> {}
      }
    }
    return names;
  }

  int count() {
    return dnsNames.size() + addresses.size() + emails.size() + uris.size();
  }

  static String ascii(byte[] bytes) throws IOException {
    String text = new String(bytes, ISO_8859_1);
    require(text.chars().allMatch(c -> c < 0x80), "a name that must be ASCII is not");
    return text;
  }

  /** Whether the name is empty, or consists of non-empty labels of visible characters. */
  static boolean isDomain(String name) {
    return name.isEmpty()
        || (name.chars().allMatch(c -> c > ' ' && c < 0x7f)
            && Arrays.stream(name.split("\\.", -1)).noneMatch(String::isEmpty));
  }

  /** Returns the host of a URI without the port, or an empty string if the URI has no host. */
  static String hostOf(String uri) throws IOException {
    var parts = URI_PARTS.matcher(uri);
    require(uri.chars().noneMatch(Character::isISOControl) && parts.matches(), "invalid URI");
    boolean hasScheme = parts.group(1) != null;
    String authority = parts.group(2) == null ? "" : parts.group(2);
    String path = parts.group(3);
    boolean opaque = hasScheme && !path.startsWith("/");
    var host = AUTHORITY.matcher(authority);
    require(
        host.matches()
            && (hasScheme || !path.split("/", -1)[0].contains(":"))
            && !BAD_ESCAPE.matcher(authority + (opaque ? "" : path) + parts.group(4)).find(),
        "invalid URI");
    return host.group(1);
  }
}
