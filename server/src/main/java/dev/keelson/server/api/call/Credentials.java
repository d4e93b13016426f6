package dev.keelson.server.api.call;

import io.grpc.Attributes;
import io.grpc.Metadata;
import java.util.Optional;

/**
 * What a call's client is known by: the token in its metadata (AU20), or else its certificate. It
 * is read when it is asked for: never while authentication is off.
 */
@FunctionalInterface
public interface Credentials {
  /** Of calls that come without any. */
  Credentials NONE = Optional::empty;

  /** The first of its metadata key; perhaps empty, which is no right one. */
  Optional<String> token();

  /**
   * The user that the certificate of the client names; it counts where there is no token (AU22).
   * Perhaps empty, which is a user without any right (AU24).
   */
  default Optional<String> certificateUser() {
    return Optional.empty();
  }

  /** The name in the connection's certificate, which no header can hide from a quota. */
  default Optional<String> certificateName() {
    return certificateUser();
  }

  /** What a call brought with it, and its connection. */
  record OfCall(Metadata headers, Attributes connection) implements Credentials {
    /** Of connections whose client has a certificate that names a user. */
    public static final Attributes.Key<String> CERTIFICATE_USER =
        Attributes.Key.create("keelson-certificate-user");

    /** Set by a JSON gateway elsewhere, whose certificate is not that of its clients (AU23). */
    private static final Metadata.Key<String> GATEWAY =
        Metadata.Key.of("grpcgateway-accept", Metadata.ASCII_STRING_MARSHALLER);

    private static final Metadata.Key<String> TOKEN =
        Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<String> AUTHORIZATION =
        Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);
    private static final String SCHEME = "Bearer ";

    @Override
    public Optional<String> token() {
      return first(TOKEN).or(() -> first(AUTHORIZATION)).map(OfCall::withoutScheme);
    }

    @Override
    public Optional<String> certificateUser() {
      return headers.containsKey(GATEWAY)
          ? Optional.empty()
          : Optional.ofNullable(connection.get(CERTIFICATE_USER));
    }

    @Override
    public Optional<String> certificateName() {
      return Optional.ofNullable(connection.get(CERTIFICATE_USER));
    }

    private Optional<String> first(Metadata.Key<String> key) {
      var values = headers.getAll(key);
      return values == null ? Optional.empty() : Optional.of(values.iterator().next());
    }

    private static String withoutScheme(String value) {
      return value.startsWith(SCHEME) ? value.substring(SCHEME.length()) : value;
    }
  }
}
