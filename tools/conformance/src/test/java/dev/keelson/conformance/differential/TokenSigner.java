package dev.keelson.conformance.differential;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.spec.MGF1ParameterSpec;
import java.security.spec.PSSParameterSpec;
import java.util.Base64;
import java.util.List;
import javax.crypto.KeyGenerator;
import javax.crypto.Mac;

/**
 * Signs tokens as an external issuer does, with a new key.
 *
 * @param flag makes a member accept these tokens
 */
record TokenSigner(String method, Key key, String flag) {
  /** Not a multiple of 8, so that the encoded message is shorter than the signature. */
  private static final int RSA_BITS = 1025;

  /** Up to the longest salt that fits the key. */
  private static final List<Integer> SALT_BYTES = List.of(32, 0, 1, 20, 64, 94);

  /**
   * A signature.
   *
   * @param variant empty for the signature that a member would create
   */
  record Signed(ByteString bytes, String variant, boolean valid) {}

  static TokenSigner create(String method, Path directory)
      throws GeneralSecurityException, IOException {
    String flag = "--auth-token=jwt,sign-method=" + method;
    Path file = directory.resolve("key");
    if (method.equals("HS256")) {
      Key secret = KeyGenerator.getInstance("HmacSHA256").generateKey();
      Files.write(file, secret.getEncoded());
      return new TokenSigner(method, secret, flag + ",priv-key=" + file);
    }
    var generator = KeyPairGenerator.getInstance(method.equals("PS256") ? "RSA" : "EC");
    generator.initialize(method.equals("PS256") ? RSA_BITS : 521);
    KeyPair pair = generator.generateKeyPair();
    String encoded = Base64.getMimeEncoder().encodeToString(pair.getPublic().getEncoded());
    Files.writeString(
        file, "-----BEGIN PUBLIC KEY-----\n" + encoded + "\n-----END PUBLIC KEY-----\n");
    return new TokenSigner(method, pair.getPrivate(), flag + ",pub-key=" + file);
  }

  /** Variant 0 is the usual signature, and 7 is the last variant. */
  Signed sign(byte[] data, int variant) throws GeneralSecurityException {
    int salt = SALT_BYTES.get(variant % SALT_BYTES.size());
    var bytes = ByteString.copyFrom(signature(data, salt));
    if (variant == 7) {
      byte[] flipped = bytes.toByteArray();
      flipped[flipped.length - 1] ^= 1;
      return new Signed(ByteString.copyFrom(flipped), "flipped bit", false);
    }
    if (method.equals("ES512") && variant > 0 && bytes.byteAt(0) == 0 && bytes.byteAt(66) == 0) {
      return new Signed(bytes.substring(1, 66).concat(bytes.substring(67)), "no zeros", false);
    }
    return new Signed(bytes, method.equals("PS256") && salt != 32 ? "salt " + salt : "", true);
  }

  private byte[] signature(byte[] data, int salt) throws GeneralSecurityException {
    if (!(key instanceof PrivateKey privateKey)) {
      var mac = Mac.getInstance("HmacSHA256");
      mac.init(key);
      return mac.doFinal(data);
    }
    boolean isPss = method.equals("PS256");
    var signature = Signature.getInstance(isPss ? "RSASSA-PSS" : "SHA512withECDSAinP1363Format");
    if (isPss) {
      signature.setParameter(
          new PSSParameterSpec("SHA-256", "MGF1", MGF1ParameterSpec.SHA256, salt, 1));
    }
    signature.initSign(privateKey);
    signature.update(data);
    return signature.sign();
  }
}
