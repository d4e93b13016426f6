package dev.keelson.conformance.differential;

import static dev.keelson.conformance.differential.RandomTokens.Meaning.EMPTY_USER;
import static dev.keelson.conformance.differential.RandomTokens.Meaning.FUTURE_REVISION;
import static dev.keelson.conformance.differential.RandomTokens.Meaning.INVALID;
import static dev.keelson.conformance.differential.RandomTokens.Meaning.MALFORMED;
import static dev.keelson.conformance.differential.RandomTokens.Meaning.NEGATIVE_REVISION;
import static dev.keelson.conformance.differential.RandomTokens.Meaning.OLD_REVISION;
import static dev.keelson.conformance.differential.RandomTokens.Meaning.UNKNOWN_USER;
import static dev.keelson.conformance.differential.RandomTokens.Meaning.USER_WITHOUT_ROLES;
import static dev.keelson.conformance.differential.RandomTokens.Meaning.VALID;
import static dev.keelson.conformance.differential.RandomTokens.Meaning.ZERO_REVISION;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.Set;
import java.util.StringJoiner;
import java.util.stream.Stream;

/**
 * Generates signed tokens, each with the meaning that it has for etcd 3.7 on x86-64. The meaning
 * follows from the parts of a token, so this model parses nothing. Each character is one byte.
 */
final class RandomTokens {
  /** A user without roles. Go replaces invalid Unicode with the last character of this name. */
  static final String ODD_USER = "odd\ufffd";

  private static final String ABSENT = "";
  private static final String OTHER_TYPES = "null true false [] {} [1] {\"exp\":1}";

  /** What a part of a token means. A token with only valid parts belongs to root. */
  enum Meaning {
    VALID,
    INVALID,
    /** Invalid even if a later field has the same name. */
    MALFORMED,
    USER_WITHOUT_ROLES,
    UNKNOWN_USER,
    EMPTY_USER,
    OLD_REVISION,
    FUTURE_REVISION,
    NEGATIVE_REVISION,
    ZERO_REVISION,
    EXPIRES_AFTER_OVERFLOW,
    STARTS_AFTER_OVERFLOW
  }

  /**
   * A token.
   *
   * @param usual whether only its times differ from those of a login. Others can crash etcd 3.4
   */
  record Token(String text, String description, Set<Meaning> meanings, boolean usual) {}

  private record Value(String json, Meaning meaning) {}

  /** The first value is that of a login. */
  private record Field(String name, List<Value> values) {}

  private record Entry(String name, Value value) {}

  private final Random random;
  private final TokenSigner signer;
  private final List<Field> header;
  private final List<Field> claims;
  private final List<Value> plainTimes;

  /** Times are at least an hour from {@code now}, so the speed of a test does not matter. */
  RandomTokens(Random random, TokenSigner signer, long now, long revision) {
    this.random = random;
    this.signer = signer;
    this.header = header(signer.method());
    this.claims = claims(now - 3600, now + 3600, revision);
    this.plainTimes =
        Stream.of(VALID, INVALID)
            .flatMap(meaning -> values(meaning, (now - 3600) + " " + (now + 3600)))
            .toList();
  }

  private static List<Field> header(String method) {
    String quoted = '"' + method + '"';
    String others = "\"none\" \"HS384\" \"\" 1 [" + quoted + "] " + quoted.toLowerCase(Locale.ROOT);
    return List.of(
        field(
            "alg",
            values(VALID, quoted + " " + quoted.replace("S", "\\u0053")),
            values(INVALID, ABSENT),
            values(INVALID, others + " " + OTHER_TYPES)),
        field("typ", values(VALID, "\"JWT\" \"at+jwt\" 1 null"), values(VALID, ABSENT)),
        field("crit", values(VALID, ABSENT), values(VALID, "[\"exp\"] [\"b64\"]")),
        ignored("kid", 1, 2),
        ignored("nbf", 1, 9_999_999_999L));
  }

  private static List<Field> claims(long past, long future, long revision) {
    String later = "%1$d %1$d.5 %1$d0e-1 %1$d000 %1$d000000000 9.2233719e18".formatted(future);
    // Go's times overflow 62,135,596,800 seconds before the largest long.
    String huge = "9.223372e18 9223372036854775807 1e30";
    String earlier = "%1$d %1$d.5 1 0.5 -0.5 -1 -1e30".formatted(past);
    String zero = "0 -0 0.0 1e-400";
    String noNumber = "\"%d\" \"%d\" \"\" %s".formatted(past, future, OTHER_TYPES);
    return List.of(
        field(
            "username",
            values(VALID, "\"root\" \"r\\u006fot\""),
            values(USER_WITHOUT_ROLES, "\"odd\\ufffd\" \"odd\\ud800\" \"odd\u00ff\""),
            values(UNKNOWN_USER, "\"Root\" \"root\\u0000\" \"odd?\" \"odd\\ud83d\\ude00\""),
            values(EMPTY_USER, "\"\""),
            values(INVALID, ABSENT),
            values(INVALID, "0 [\"root\"] " + OTHER_TYPES),
            values(MALFORMED, "root 'root'")),
        field(
            "revision",
            values(VALID, "%1$d %1$d.9 %1$d0e-1".formatted(revision)),
            values(FUTURE_REVISION, (revision + 1) + " 1e18 1e19 18446744073709551615 1e30"),
            values(NEGATIVE_REVISION, "-1 -1.5 -1e30"),
            values(OLD_REVISION, "1 %1$d %1$d.9".formatted(revision - 1)),
            values(ZERO_REVISION, "0.5 -0.5 " + zero),
            values(INVALID, ABSENT),
            values(INVALID, "\"" + revision + "\" " + OTHER_TYPES)),
        field(
            "exp",
            values(VALID, later + " " + zero),
            values(VALID, ABSENT),
            values(INVALID, earlier + " " + noNumber),
            values(Meaning.EXPIRES_AFTER_OVERFLOW, huge),
            values(MALFORMED, "1e999")),
        field(
            "nbf",
            values(VALID, ABSENT),
            values(VALID, earlier + " " + zero),
            values(Meaning.STARTS_AFTER_OVERFLOW, huge),
            values(INVALID, later + " " + noNumber)),
        ignored("iss", past, future),
        ignored("sub", past, future),
        ignored("aud", past, future),
        ignored("iat", past, future),
        ignored("jti", past, future),
        field("EXP", values(VALID, ABSENT), values(VALID, "1")),
        field("Username", values(VALID, ABSENT), values(VALID, "\"other\"")));
  }

  /** etcd only requires that the value of such a field is valid JSON for Go. */
  private static Field ignored(String name, long past, long future) {
    return field(
        name,
        values(VALID, ABSENT),
        values(VALID, "%d %d 0 -1 0.5 1e308 %s".formatted(past, future, OTHER_TYPES)),
        values(VALID, "\"\" \"etcd\" [\"a\",\"b\"] [\"a\",1] {\"a\":1,\"a\":2}"),
        values(VALID, "\"\u00ff\u007f\" \"\\/\\udc00\" " + "[".repeat(300) + "]".repeat(300)),
        values(VALID, "1" + "0".repeat(70) + " 0." + "3".repeat(1100) + " 184467440737095516160"),
        values(MALFORMED, "1e999 [{\"a\":-1e309}] 01 +1 1. .5 0x10 NaN TRUE Null text 'a'"),
        values(MALFORMED, "[1,] [,1] {\"a\":1,} {a:1} {\"a\"=1} [1;2] /**/1 [1} {\"a\"} {1:1}"),
        values(MALFORMED, "\"\t\" \"\\'\" \"\\x41\" \"\\u12\" \"\\u+123\" \f1 1d - 1e ]"));
  }

  @SafeVarargs
  private static Field field(String name, Stream<Value>... groups) {
    var values = new ArrayList<Value>();
    for (var group : groups) {
      group.forEach(values::add);
    }
    return new Field(name, values);
  }

  private static Stream<Value> values(Meaning meaning, String separatedBySpaces) {
    return Stream.of(separatedBySpaces.split(" ", -1)).map(json -> new Value(json, meaning));
  }

  /** Returns a token for each value of each field, in which all other fields are as in a login. */
  List<Token> eachValue() throws GeneralSecurityException {
    var tokens = new ArrayList<Token>();
    for (var field : Stream.concat(header.stream(), claims.stream()).toList()) {
      for (var value : field.values) {
        var draft = new Draft();
        Choice choice = one -> List.of(one.equals(field) ? value : one.values.getFirst());
        tokens.add(draft.sign(draft.object(header, choice), draft.object(claims, choice), false));
      }
    }
    return tokens;
  }

  /** Returns a token with unusual and duplicated fields, or with an unusual form. */
  Token next() throws GeneralSecurityException {
    var draft = new Draft();
    int rarity = random.nextBoolean() ? 6 : 60;
    Choice choice =
        field ->
            random.nextInt(rarity) > 0
                ? List.of(field.values.getFirst())
                : Stream.generate(() -> any(field.values)).limit(random.nextInt(1, 3)).toList();
    return draft.sign(
        draft.surround(draft.object(header, choice)),
        draft.surround(draft.object(claims, choice)),
        true);
  }

  private <T> T any(List<T> list) {
    return list.get(random.nextInt(list.size()));
  }

  private interface Choice {
    List<Value> of(Field field);
  }

  /** Collects the meanings of one token. */
  private final class Draft {
    private final Set<Meaning> meanings = EnumSet.noneOf(Meaning.class);
    private boolean usual = true;

    String object(List<Field> fields, Choice choice) {
      var entries = new ArrayList<Entry>();
      var effective = new HashMap<String, Meaning>();
      for (var field : fields) {
        for (var value : choice.of(field)) {
          boolean isTime = List.of("exp", "nbf").contains(field.name) && plainTimes.contains(value);
          usual &= isTime || value.equals(field.values.getFirst());
          if (value.json.isEmpty()) {
            effective.put(field.name, value.meaning);
          } else {
            entries.add(new Entry(field.name, value));
          }
        }
      }
      Collections.shuffle(entries, random);
      var json = new StringJoiner(any(List.of(",", " ,\r\n\t")), "{", "}");
      for (var entry : entries) {
        String name = random.nextInt(8) == 0 ? entry.name.replace("e", "\\u0065") : entry.name;
        json.add('"' + name + "\":" + entry.value.json);
        effective.put(entry.name, entry.value.meaning); // the last one counts
        if (entry.value.meaning == MALFORMED) {
          meanings.add(MALFORMED);
        }
      }
      meanings.addAll(effective.values());
      return json.toString();
    }

    String surround(String json) {
      return switch (random.nextInt(100)) {
        case 0, 1, 2 -> " \n" + json + "\r\n";
        case 3 -> malformed("\u00ef\u00bb\u00bf" + json);
        case 4 -> malformed(json + any(List.of("{}", ",", "\0", "//")));
        case 5 -> malformed("[" + json + "]");
        case 6 -> malformed(json.substring(0, json.length() - 1));
        case 7 -> malformed(any(List.of("", "null", "1")));
        default -> json;
      };
    }

    Token sign(String header, String claims, boolean vary) throws GeneralSecurityException {
      String signed = encode(header, vary) + "." + encode(claims, vary);
      var signature = signer.sign(signed.getBytes(ISO_8859_1), vary ? random.nextInt(8) : 0);
      usual &= signature.variant().isEmpty();
      meanings.add(signature.valid() ? VALID : INVALID);
      String text = signed + "." + encode(signature.bytes().toString(ISO_8859_1), vary);
      if (vary && random.nextInt(50) == 0) {
        text = malformed(any(List.of(signed, signed + ".", text + ".", "." + text)));
      }
      String description = String.join(" ", header, claims, signature.variant(), text);
      return new Token(text, description, meanings, usual);
    }

    private String encode(String part, boolean vary) {
      byte[] bytes = part.getBytes(ISO_8859_1);
      String right = Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
      int variant = vary ? random.nextInt(60) : -1;
      if (variant == 0 && right.length() % 4 != 0) { // Go ignores the unused bits
        int last = right.length() - 1;
        return right.substring(0, last) + (char) (right.charAt(last) + 1);
      }
      String text =
          switch (variant) {
            case 1 -> Base64.getUrlEncoder().encodeToString(bytes);
            case 2 -> Base64.getEncoder().withoutPadding().encodeToString(bytes);
            default -> right;
          };
      return text.equals(right) ? right : malformed(text);
    }

    private String malformed(String text) {
      meanings.add(MALFORMED);
      usual = false;
      return text;
    }
  }
}
