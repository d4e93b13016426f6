package dev.keelson.server.api.call;

import io.grpc.MethodDescriptor;
import io.grpc.ServerCallHandler;
import java.io.InputStream;

/** Puts something around the calls of every method that is bound, as tracing does. */
public interface CallDecorator {
  /** Leaves all calls as they are. */
  CallDecorator NONE =
      new CallDecorator() {
        @Override
        public <R> ServerCallHandler<InputStream, R> around(
            MethodDescriptor<?, ?> method, ServerCallHandler<InputStream, R> calls) {
          return calls;
        }
      };

  /**
   * What begins the calls of a method from now on.
   *
   * @param calls begins them without the decoration
   */
  <R> ServerCallHandler<InputStream, R> around(
      MethodDescriptor<?, ?> method, ServerCallHandler<InputStream, R> calls);
}
