package dev.keelson.server.backup.s3;

import dev.keelson.server.backup.s3.S3Settings.Setting;
import dev.keelson.tls.TlsException;
import dev.keelson.tls.TrustStores;
import java.io.IOException;
import java.net.Authenticator;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.PasswordAuthentication;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.SdkHttpService;
import software.amazon.awssdk.http.urlconnection.UrlConnectionFactory;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.utils.AttributeMap;

/**
 * HTTP for the AWS SDK, with the CA bundle and the proxies of the AWS CLI. The {@code keelson}
 * command makes it the SDK's default, so that calls to STS and SSO use these settings too.
 */
public final class AwsHttpService implements SdkHttpService {
  private static final int CONNECT_MILLIS = 10_000;
  private static final int SILENCE_MILLIS = 60_000;
  private static final int HTTP_PORT = 80;

  @Override
  public SdkHttpClient.Builder<?> createHttpClientBuilder() {
    return new Builder();
  }

  static SdkHttpClient client(S3Settings settings) {
    return UrlConnectionHttpClient.create(new Connections(settings));
  }

  private static final class Builder implements SdkHttpClient.Builder<Builder> {
    @Override
    public SdkHttpClient buildWithDefaults(AttributeMap defaults) {
      return client(S3Settings.ofProcess());
    }
  }

  /**
   * The JDK uses it for a tunnel only if {@code jdk.http.auth.tunneling.disabledSchemes} allows.
   */
  private static final class ProxyLogin extends Authenticator {
    private final PasswordAuthentication login;

    ProxyLogin(String userInfo) {
      String[] parts = userInfo.split(":", 2);
      login =
          new PasswordAuthentication(parts[0], (parts.length > 1 ? parts[1] : "").toCharArray());
    }

    @Override
    protected @Nullable PasswordAuthentication getPasswordAuthentication() {
      return getRequestorType() == RequestorType.PROXY ? login : null;
    }
  }

  private static final class Connections implements UrlConnectionFactory {
    private final S3Settings settings;
    private final Map<String, ProxyLogin> logins = new ConcurrentHashMap<>();
    private Optional<SSLSocketFactory> sockets = Optional.empty();

    Connections(S3Settings settings) {
      this.settings = settings;
    }

    @Override
    public HttpURLConnection createConnection(URI url) {
      var connection = open(url);
      connection.setConnectTimeout(CONNECT_MILLIS);
      connection.setReadTimeout(SILENCE_MILLIS);
      if (connection instanceof HttpsURLConnection secure) {
        secure.setSSLSocketFactory(sockets());
      }
      return connection;
    }

    private HttpURLConnection open(URI url) {
      try {
        var proxy = new Proxies(settings).forUrl(url);
        if (proxy.isEmpty()) {
          return (HttpURLConnection) url.toURL().openConnection();
        }
        int port = proxy.get().getPort() < 0 ? HTTP_PORT : proxy.get().getPort();
        var address = InetSocketAddress.createUnresolved(proxy.get().getHost(), port);
        var connection =
            (HttpURLConnection) url.toURL().openConnection(new Proxy(Proxy.Type.HTTP, address));
        String user = proxy.get().getUserInfo();
        if (user != null && connection instanceof HttpsURLConnection) {
          // A header would go through the tunnel to the server, instead of to the proxy.
          connection.setAuthenticator(logins.computeIfAbsent(user, ProxyLogin::new));
        } else if (user != null) {
          String token = Base64.getEncoder().encodeToString(user.getBytes(StandardCharsets.UTF_8));
          connection.setRequestProperty("Proxy-Authorization", "Basic " + token);
        }
        return connection;
      } catch (IOException e) {
        throw new IllegalArgumentException("invalid URL: " + e.getMessage(), e);
      }
    }

    /** One factory for all connections: the JDK reuses a connection only with the same one. */
    private synchronized SSLSocketFactory sockets() {
      if (sockets.isEmpty()) {
        try {
          var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
          trust.init(trusted(settings.caBundle()));
          var context = SSLContext.getInstance("TLS");
          context.init(null, trust.getTrustManagers(), null);
          sockets = Optional.of(context.getSocketFactory());
        } catch (GeneralSecurityException | IOException e) {
          throw new IllegalStateException("failed to set up TLS: " + e.getMessage(), e);
        }
      }
      return sockets.orElseThrow();
    }

    private KeyStore trusted(Optional<Setting> bundle)
        throws GeneralSecurityException, IOException {
      if (bundle.isEmpty()) {
        return TrustStores.ofSystem(settings.environment());
      }
      try {
        return TrustStores.ofFile(settings.path(bundle.get().value()));
      } catch (TlsException e) {
        throw new IllegalArgumentException(bundle.get().name() + ": " + e.getMessage(), e);
      }
    }
  }
}
