package dev.keelson.server.api.call;

import io.grpc.MethodDescriptor;
import java.io.InputStream;

/** Hands messages over unread: calls read them themselves. */
enum RawMessages implements MethodDescriptor.Marshaller<InputStream> {
  INSTANCE;

  @Override
  public InputStream stream(InputStream value) {
    return value;
  }

  @Override
  public InputStream parse(InputStream stream) {
    return stream;
  }
}
