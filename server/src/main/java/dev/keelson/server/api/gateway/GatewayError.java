package dev.keelson.server.api.gateway;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import dev.keelson.api.status.StatusCode;
import dev.keelson.server.api.http.HttpReply;
import io.grpc.Status;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.Map;

/** What a call failed with, in the gateway's words (GW7). */
record GatewayError(StatusCode code, String message) {
  static final GatewayError NOT_FOUND = new GatewayError(StatusCode.NOT_FOUND, "Not Found");
  static final GatewayError WRONG_METHOD =
      new GatewayError(StatusCode.UNIMPLEMENTED, "Method Not Allowed");

  static GatewayError of(Status status) {
    int number = status.getCode().value();
    for (var code : StatusCode.values()) {
      if (code.number() == number) {
        var text = status.getDescription();
        return new GatewayError(code, text == null ? "" : text);
      }
    }
    return new GatewayError(StatusCode.UNKNOWN, "");
  }

  /** The answer to a call with one answer. */
  HttpReply reply() {
    return reply(new JsonPrimitive(message));
  }

  /** The answer to a call with a stream of them, if it fails before the first. */
  HttpReply streamReply() {
    return reply(streamed());
  }

  /** Etcd up to 3.5 tells the text as "error", too, and clients read it there. */
  private HttpReply reply(JsonElement error) {
    var body = new JsonObject();
    body.add("error", error);
    body.addProperty("code", code.number());
    body.addProperty("message", message);
    var headers =
        code == StatusCode.UNAUTHENTICATED
            ? Map.of("WWW-Authenticate", message)
            : Map.<String, String>of();
    return new HttpReply(httpStatus(), "application/json", body.toString(), headers);
  }

  /** The last line of a stream that has begun. */
  String line() {
    var line = new JsonObject();
    line.add("error", streamed());
    return line + "\n";
  }

  /** With the names of etcd up to 3.5 beside those of later ones. */
  private JsonObject streamed() {
    var error = new JsonObject();
    error.addProperty("grpc_code", code.number());
    error.addProperty("http_code", httpStatus());
    error.addProperty("message", message);
    error.addProperty("http_status", HttpResponseStatus.valueOf(httpStatus()).reasonPhrase());
    error.addProperty("code", code.number());
    return error;
  }

  int httpStatus() {
    return switch (code) {
      case OK -> 200;
      case CANCELLED -> 499;
      case INVALID_ARGUMENT, FAILED_PRECONDITION, OUT_OF_RANGE -> 400;
      case DEADLINE_EXCEEDED -> 504;
      case NOT_FOUND -> 404;
      case ALREADY_EXISTS, ABORTED -> 409;
      case PERMISSION_DENIED -> 403;
      case UNAUTHENTICATED -> 401;
      case RESOURCE_EXHAUSTED -> 429;
      case UNIMPLEMENTED -> 501;
      case UNAVAILABLE -> 503;
      case UNKNOWN, INTERNAL, DATA_LOSS -> 500;
    };
  }
}
