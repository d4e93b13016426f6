package dev.keelson.server.api.http;

import dev.keelson.server.config.HttpPolicy;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.HttpHeaderNames;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Serves the console on one listener, or explains why it is off there.
 *
 * @param local whether only this machine can connect to the listener
 */
public record ConsoleRoute(
    ConsoleFiles files, HttpPolicy policy, boolean local, BooleanSupplier authEnabled) {
  private static final String UNPROTECTED =
      """
      The console is off, because this listener is open to the network and has neither
      authentication nor client certificates. You can:

        - run `keelson ui --endpoints=ENDPOINTS` on your own machine;
        - enable authentication with `keelson auth enable`; or
        - restart the member with --enable-ui, if everybody who can connect may change all keys.
      """;

  void serve(HttpHead head, HttpExchange exchange) {
    var refusal = refusal(head);
    if (refusal.isPresent()) {
      exchange.reply(refusal.get());
      return;
    }
    var file = files.get(head.path(), head.headers().get(HttpHeaderNames.IF_NONE_MATCH, ""));
    if (file.status() == 200) {
      exchange.start(file.contentType(), file.headers());
      exchange.send(Unpooled.wrappedBuffer(file.body().asReadOnlyByteBuffer()));
      exchange.finish();
    } else {
      exchange.reply(
          new HttpReply(
              file.status(), file.contentType(), file.body().toStringUtf8(), file.headers()));
    }
  }

  private Optional<HttpReply> refusal(HttpHead head) {
    boolean isProtected = local || authEnabled.getAsBoolean();
    String off =
        switch (policy.console()) {
          case EVERYWHERE -> "";
          case WHERE_PROTECTED -> isProtected ? "" : UNPROTECTED;
          case WHERE_PROTECTED_OR_TLS ->
              isProtected || head.client().encrypted() ? "" : UNPROTECTED;
          case NOWHERE -> "The console is off, because the member has --enable-ui=false.\n";
        };
    if (!policy.gateway()) {
      off = "The console is off, because the member has --enable-grpc-gateway=false.\n";
    }
    if (!off.isEmpty()) {
      return Optional.of(HttpReply.plain(404, off));
    }
    if (!new RequestPolicy(policy).isOwnHost(head)) {
      String host = RequestPolicy.hostOf(head.headers());
      return Optional.of(HttpReply.plain(421, unknownHost(host)));
    }
    return head.method().equals("GET")
        ? Optional.empty()
        : Optional.of(HttpReply.methodNotAllowed());
  }

  private static String unknownHost(String host) {
    return """
    The console is not served under the host name "%s", because another site could control that
    name (DNS rebinding). Use an IP address, localhost, a host in --advertise-client-urls or TLS,
    or restart the member with --host-whitelist="*,%s".
    """
        .formatted(host, host);
  }
}
