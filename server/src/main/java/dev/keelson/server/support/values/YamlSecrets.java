package dev.keelson.server.support.values;

import java.util.regex.Pattern;

/**
 * Recognizes a Kubernetes Secret in YAML text. It does not parse, because templates and truncated
 * manifests are not valid YAML but contain the same passwords.
 */
final class YamlSecrets {

  /** Comments, tags, anchors and block indicators may precede the value. Limits keep it linear. */
  private static final String KIND =
      "kind[\"']?\\s*+:\\s*+(?:(?:#.{0,200}+|[!&|>]\\S{0,200}+)\\s++){0,4}"
          + "[\"']?Secret(?:List)?(?![\\w-])";

  private static final Pattern ANY_KIND = Pattern.compile(KIND);
  private static final Pattern DOCUMENT_KIND = Pattern.compile("(?m)^[\"']?" + KIND);
  private static final Pattern CONTENT =
      Pattern.compile("\\b(?:data|stringData|items)[\"']?\\s*+:");

  private YamlSecrets() {}

  /** Whether a document is a Secret, or has one within it. A reference has no data. */
  static boolean occurIn(String text) {
    return text.contains("Secret")
        && ANY_KIND.matcher(text).find()
        && (DOCUMENT_KIND.matcher(text).find() || CONTENT.matcher(text).find());
  }
}
