package dev.keelson.server.state.auth;

import dev.keelson.tls.KeyFiles;
import dev.keelson.tls.TlsException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.interfaces.ECKey;
import java.security.interfaces.RSAPrivateCrtKey;
import java.security.spec.RSAPublicKeySpec;
import java.util.Optional;
import javax.crypto.spec.SecretKeySpec;

/**
 * The keys of signed tokens: one to verify with, and one to sign with, unless the member may only
 * verify (AU32).
 */
record SigningKeys(Optional<Key> signing, Key verifying) {
  private static final byte[] PROBE = "probe".getBytes(StandardCharsets.US_ASCII);

  /** For methods whose key is a secret, byte for byte. */
  static SigningKeys ofSecret(SignMethod method, byte[] secret)
      throws TokenSetting.InvalidException {
    if (secret.length == 0) {
      throw new TokenSetting.InvalidException("priv-key is empty");
    }
    var key = new SecretKeySpec(secret, method.algorithm());
    return new SigningKeys(Optional.of(key), key);
  }

  /** Reads the texts of the key files, of which one may be missing. */
  static SigningKeys ofPair(SignMethod method, Optional<byte[]> priv, Optional<byte[]> pub)
      throws TokenSetting.InvalidException {
    try {
      var signing = priv.isPresent() ? Optional.of(privateKey(method, priv.get())) : NONE;
      var verifying =
          pub.isPresent()
              ? publicKey(method, pub.get())
              : derived(signing.orElseThrow(() -> invalid("priv-key or pub-key is required")));
      requireCurve(method, verifying);
      if (signing.isPresent()
          && !method.verify(verifying, PROBE, method.sign(signing.get(), PROBE))) {
        throw invalid("pub-key does not match priv-key");
      }
      return new SigningKeys(signing.map(Key.class::cast), verifying);
    } catch (TlsException e) {
      throw invalid(String.valueOf(e.getMessage()));
    } catch (GeneralSecurityException | IllegalArgumentException e) {
      throw invalid("invalid key for sign-method " + method.text() + ": " + e.getMessage());
    }
  }

  private static final Optional<PrivateKey> NONE = Optional.empty();

  private static TokenSetting.InvalidException invalid(String message) {
    return new TokenSetting.InvalidException(message);
  }

  private static PrivateKey privateKey(SignMethod method, byte[] content)
      throws GeneralSecurityException, TlsException {
    return (PrivateKey) suitedTo(method, KeyFiles.privateKey("priv-key", content));
  }

  private static PublicKey publicKey(SignMethod method, byte[] content)
      throws GeneralSecurityException, TlsException {
    return (PublicKey) suitedTo(method, KeyFiles.publicKey("pub-key", content));
  }

  /** Rejects a key of another algorithm than the method's. */
  private static Key suitedTo(SignMethod method, Key key) throws GeneralSecurityException {
    return KeyFactory.getInstance(method.family().keys()).translateKey(key);
  }

  /** Derives the public key from the private one, which only RSA keys allow. */
  private static PublicKey derived(PrivateKey key)
      throws GeneralSecurityException, TokenSetting.InvalidException {
    if (key instanceof RSAPrivateCrtKey rsa) {
      return KeyFactory.getInstance("RSA")
          .generatePublic(new RSAPublicKeySpec(rsa.getModulus(), rsa.getPublicExponent()));
    }
    throw invalid("pub-key is required: it can be derived only from an RSA priv-key");
  }

  private static void requireCurve(SignMethod method, PublicKey key)
      throws TokenSetting.InvalidException {
    if (key instanceof ECKey ec
        && ec.getParams().getCurve().getField().getFieldSize() != method.bits()) {
      throw invalid("the key's elliptic curve does not match sign-method " + method.text());
    }
  }
}
