package dev.keelson.tls;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.netty.util.NetUtil;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.spec.MGF1ParameterSpec;
import java.security.spec.PSSParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** A certificate to be signed, which may break any rule. */
final class Draft {
  static final String KEY_USAGE = "2.5.29.15";
  static final String NAMES = "2.5.29.17";
  static final String BASIC_CONSTRAINTS = "2.5.29.19";
  static final String NAME_CONSTRAINTS = "2.5.29.30";
  static final String EXTENDED_USAGE = "2.5.29.37";
  static final String SERVER = "1.3.6.1.5.5.7.3.1";
  static final String CLIENT = "1.3.6.1.5.5.7.3.2";

  private static final Map<String, KeyPair> KEYS = new ConcurrentHashMap<>();

  byte[] subject;
  KeyPair keys;
  int version = 3;
  long serial = 1;
  Instant from = Instant.now().minus(Duration.ofDays(2));
  Instant until = Instant.now().plus(Duration.ofDays(2));

  /** A hash such as SHA256, or PSS and a salt length such as PSS32. */
  String hash = "SHA256";

  final Map<String, byte[]> extensions = new LinkedHashMap<>();

  /** A draft without extensions. Drafts with the same name and key type share their key. */
  Draft(String name, String keyType) {
    subject = CertificateWriter.name(name);
    keys = keys(name, keyType);
  }

  static Draft ca(String name) {
    return new Draft(name, "EC-256").with(BASIC_CONSTRAINTS, true, Der.sequence(Der.yes()));
  }

  static Draft leaf(String keyType) {
    return new Draft("leaf", keyType).with(NAMES, false, names("IP:127.0.0.1"));
  }

  /** Returns a cached key of a type such as RSA-2048, EC-521 or Ed25519-255. */
  static KeyPair keys(String name, String type) {
    return KEYS.computeIfAbsent(
        name + type,
        unused -> {
          try {
            int dash = type.lastIndexOf('-');
            var generator = KeyPairGenerator.getInstance(type.substring(0, dash));
            generator.initialize(Integer.parseInt(type.substring(dash + 1)));
            return generator.generateKeyPair();
          } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
          }
        });
  }

  Draft copy() {
    var copy = new Draft("leaf", "EC-256");
    copy.subject = subject;
    copy.keys = keys;
    copy.version = version;
    copy.serial = serial + 1;
    copy.from = from;
    copy.until = until;
    copy.hash = hash;
    copy.extensions.putAll(extensions);
    return copy;
  }

  Draft with(String oid, boolean critical, byte[] value) {
    byte[] flag = critical ? Der.yes() : new byte[0];
    extensions.put(oid, Der.sequence(Der.oid(oid), flag, Der.octets(value)));
    return this;
  }

  Draft usages(String... oids) {
    return with(EXTENDED_USAGE, false, Der.sequence(Arrays.stream(oids).map(Der::oid).toList()));
  }

  Draft expired() {
    until = Instant.now().minus(Duration.ofDays(1));
    return this;
  }

  static byte[] names(String... names) {
    return Der.sequence(Arrays.stream(names).map(Draft::name).toList());
  }

  /** Encodes the permitted (0) or excluded (1) names of a constraint. */
  static byte[] subtrees(int which, String... names) {
    return Der.element(
        0xa0 + which,
        Arrays.stream(names).map(one -> Der.sequence(name(one))).toArray(byte[][]::new));
  }

  /** Encodes a name in OpenSSL's notation, such as DNS:a.test or IP:10.0.0.0/255.0.0.0. */
  private static byte[] name(String name) {
    String value = name.substring(name.indexOf(':') + 1);
    byte[] text = value.getBytes(ISO_8859_1);
    return switch (name.substring(0, name.indexOf(':'))) {
      case "email" -> Der.element(0x81, text);
      case "DNS" -> Der.element(0x82, text);
      case "dirName" -> Der.element(0xa4, CertificateWriter.name(value));
      case "URI" -> Der.element(0x86, text);
      default ->
          Der.element(
              0x87,
              Arrays.stream(value.split("/", -1))
                  .map(NetUtil::createByteArrayFromIpAddressString)
                  .toArray(byte[][]::new));
    };
  }

  byte[] selfSigned() {
    return signedBy(this);
  }

  byte[] signedBy(Draft issuer) {
    try {
      var algorithm = algorithm(issuer.keys.getPrivate().getAlgorithm());
      var fields = new ArrayList<byte[]>();
      if (version > 1) {
        fields.add(Der.element(0xa0, Der.integer(version - 1)));
      }
      fields.addAll(List.of(Der.integer(serial), Der.sequence(algorithm.fields), issuer.subject));
      fields.add(Der.sequence(Der.time(from), Der.time(until)));
      fields.addAll(List.of(subject, keys.getPublic().getEncoded()));
      if (version == 3 && !extensions.isEmpty()) {
        fields.add(Der.element(0xa3, Der.sequence(extensions.values())));
      }
      byte[] body = Der.sequence(fields);
      algorithm.signer.initSign(issuer.keys.getPrivate());
      algorithm.signer.update(body);
      return Der.sequence(body, Der.sequence(algorithm.fields), Der.bits(algorithm.signer.sign()));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  private record Algorithm(Signature signer, List<byte[]> fields) {}

  private Algorithm algorithm(String key) throws GeneralSecurityException {
    if (key.startsWith("Ed")) {
      return new Algorithm(Signature.getInstance("Ed25519"), List.of(Der.oid("1.3.101.112")));
    }
    boolean isPss = hash.startsWith("PSS");
    if (isPss && key.equals("RSA")) {
      int salt = Integer.parseInt(hash.substring(3));
      var signer = Signature.getInstance("RSASSA-PSS");
      signer.setParameter(
          new PSSParameterSpec("SHA-256", "MGF1", MGF1ParameterSpec.SHA256, salt, 1));
      byte[] sha256 = Der.sequence(Der.oid("2.16.840.1.101.3.4.2.1"), Der.nothing());
      byte[] parameters =
          Der.sequence(
              Der.element(0xa0, sha256),
              Der.element(0xa1, Der.sequence(Der.oid("1.2.840.113549.1.1.8"), sha256)),
              Der.element(0xa2, Der.integer(salt)));
      return new Algorithm(signer, List.of(Der.oid("1.2.840.113549.1.1.10"), parameters));
    }
    String digest = isPss ? "SHA256" : hash;
    int index = List.of("SHA1", "SHA224", "SHA256", "SHA384", "SHA512").indexOf(digest);
    if (key.equals("RSA")) {
      String oid = "1.2.840.113549.1.1." + List.of(5, 14, 11, 12, 13).get(index);
      return new Algorithm(
          Signature.getInstance(digest + "withRSA"), List.of(Der.oid(oid), Der.nothing()));
    }
    String oid = index == 0 ? "1.2.840.10045.4.1" : "1.2.840.10045.4.3." + index;
    return new Algorithm(Signature.getInstance(digest + "withECDSA"), List.of(Der.oid(oid)));
  }
}
