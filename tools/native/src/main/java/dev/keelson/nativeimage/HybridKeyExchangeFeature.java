package dev.keelson.nativeimage;

import com.oracle.svm.core.annotate.Alias;
import com.oracle.svm.core.annotate.Substitute;
import com.oracle.svm.core.annotate.TargetClass;
import java.security.NoSuchAlgorithmException;
import java.security.Provider;
import java.security.Security;
import java.util.Objects;
import java.util.stream.Stream;
import org.graalvm.nativeimage.hosted.Feature;
import org.graalvm.nativeimage.hosted.RuntimeReflection;

/**
 * From Java 25.0.5 on, the JDK's TLS prefers a post-quantum key exchange. GraalVM up to 25.0.4
 * knows neither its provider nor its services, so such a handshake would fail.
 */
@SuppressWarnings("unused") // the builder reads these classes
public final class HybridKeyExchangeFeature implements Feature {
  @Override
  public void beforeAnalysis(BeforeAnalysisAccess access) {
    var services =
        Security.getProvider("SunJCE").getServices().stream()
            .filter(service -> service.getType().equals("KEM"))
            .map(Provider.Service::getClassName);
    Stream.concat(services, Stream.of("sun.security.ssl.DHasKEM"))
        .map(access::findClassByName)
        .filter(Objects::nonNull)
        .forEach(
            type -> {
              RuntimeReflection.register(type);
              RuntimeReflection.register(type.getConstructors());
            });
  }

  /** Omits the check of the provider's jar, which OpenJDK does not require to be signed. */
  @TargetClass(className = "javax.crypto.JceSecurity")
  static final class JceSecurity {
    @Substitute
    static Instance getInstance(String type, Class<?> spi, String algorithm, Provider provider)
        throws NoSuchAlgorithmException {
      return GetInstance.getInstance(type, spi, algorithm, provider);
    }
  }

  @TargetClass(className = "sun.security.jca.GetInstance")
  static final class GetInstance {
    @Alias
    static native Instance getInstance(
        String type, Class<?> spi, String algorithm, Provider provider)
        throws NoSuchAlgorithmException;
  }

  @TargetClass(className = "sun.security.jca.GetInstance$Instance")
  static final class Instance {}
}
