package dev.keelson.server.api.http;

import io.netty.handler.codec.http.HttpHeaders;
import java.net.SocketAddress;
import java.util.List;
import java.util.Map;

/**
 * The head of a request.
 *
 * @param parameters of the query, each with its values in their order
 * @param client as far as TLS tells
 */
public record HttpHead(
    String method,
    String path,
    Map<String, List<String>> parameters,
    HttpHeaders headers,
    ClientSecurity client,
    SocketAddress remote) {}
