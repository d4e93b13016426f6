package dev.keelson.server.backup.s3;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.stream.IntStream;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.services.s3.model.GetObjectRequest;

/** Limits the responses that the SDK parses into a tree: all except the content of an object. */
final class XmlLimit implements ExecutionInterceptor {
  /** A page of a listing has about 350 KB and 20,000 tags. */
  private static final int MAX_BYTES = 4 << 20;

  private static final int MAX_TAGS = 100_000;

  @Override
  public Optional<InputStream> modifyHttpResponseContent(
      Context.ModifyHttpResponse context, ExecutionAttributes attributes) {
    if (context.responseBody().isEmpty()
        || (context.request() instanceof GetObjectRequest
            && context.httpResponse().isSuccessful())) {
      return context.responseBody();
    }
    try (var body = context.responseBody().orElseThrow()) {
      byte[] xml = body.readNBytes(MAX_BYTES + 1);
      if (xml.length > MAX_BYTES
          || IntStream.range(0, xml.length).filter(i -> xml[i] == '<').count() > MAX_TAGS) {
        throw new IllegalStateException(
            "the response with status " + context.httpResponse().statusCode() + " is too large");
      }
      return Optional.of(new ByteArrayInputStream(xml));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
