package dev.keelson.server.backup;

import com.exceptionfactory.jagged.x25519.X25519KeyPairGenerator;
import dev.keelson.server.support.age.Identities;
import dev.keelson.server.support.age.Recipients;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.NoSuchAlgorithmException;
import java.util.List;

/** A new key pair, with its private key in a file as age-keygen writes it. */
public record AgeKey(String publicKey, Path file) {
  public static AgeKey generate(Path file) throws IOException {
    try {
      var pair = new X25519KeyPairGenerator().generateKeyPair();
      Files.writeString(
          file, "# public key: " + pair.getPublic() + "\n" + pair.getPrivate() + "\n");
      return new AgeKey(pair.getPublic().toString(), file);
    } catch (NoSuchAlgorithmException e) {
      throw new IOException(e);
    }
  }

  public Recipients recipients() {
    return Recipients.parse(publicKey);
  }

  public Identities identities() throws IOException {
    return Identities.read(List.of(file));
  }
}
