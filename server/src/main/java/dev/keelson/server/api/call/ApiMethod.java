package dev.keelson.server.api.call;

import io.grpc.MethodDescriptor;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A method of the API as its service declares it: its handler, its paths in the JSON gateway and
 * the right that it takes. A draft without a right is no method, so that none can be served.
 */
public sealed interface ApiMethod<Q, R> permits UnaryMethod, StreamMethod {
  MethodDescriptor<Q, R> descriptor();

  /** Below /v3/; none for a method that the gateway does not have. */
  List<String> paths();

  Right right();

  /** Such as {@code etcdserverpb.KV/Put}. */
  default String name() {
    return descriptor().getFullMethodName();
  }

  /** A method that learners refuse, as most are (P2). */
  static <Q, R> Draft<Q, R> unary(MethodDescriptor<Q, R> descriptor, UnaryHandler<Q, R> handler) {
    return unary(descriptor, unused -> false, handler);
  }

  /** A method of which learners answer some requests (P2). */
  static <Q, R> Draft<Q, R> unary(
      MethodDescriptor<Q, R> descriptor,
      Predicate<Q> allowedOnLearner,
      UnaryHandler<Q, R> handler) {
    return new Draft<>(
        List.of(),
        (paths, right) ->
            new UnaryMethod<>(
                descriptor, allowedOnLearner, handler, paths, right, Optional.empty()));
  }

  /**
   * A method that learners refuse some requests of (P2), for a service that encodes its answers
   * itself when they go to a connection.
   */
  static <Q, R, A> Draft<Q, R> unary(
      MethodDescriptor<Q, R> descriptor,
      Predicate<Q> allowedOnLearner,
      UnaryHandler<Q, R> handler,
      MethodDescriptor.Marshaller<A> answers,
      UnaryHandler<Q, A> encoding) {
    var encoded = descriptor.toBuilder(descriptor.getRequestMarshaller(), answers).build();
    return new Draft<>(
        List.of(),
        (paths, right) ->
            new UnaryMethod<>(
                descriptor,
                allowedOnLearner,
                handler,
                paths,
                right,
                Optional.of(
                    new UnaryMethod<>(
                        encoded, allowedOnLearner, encoding, paths, right, Optional.empty()))));
  }

  /** A method with a stream of requests or answers, which learners refuse (P2). */
  static <Q, R> Draft<Q, R> stream(MethodDescriptor<Q, R> descriptor, StreamHandler<Q, R> handler) {
    return stream(descriptor, handler, new StreamMethod.Wire<>(descriptor, handler), false);
  }

  /** A method with a stream of requests or answers, which learners serve too (P2). */
  static <Q, R> Draft<Q, R> streamOfAnyMember(
      MethodDescriptor<Q, R> descriptor, StreamHandler<Q, R> handler) {
    return stream(descriptor, handler, new StreamMethod.Wire<>(descriptor, handler), true);
  }

  /** As above, for a service that encodes its answers itself when they go to a connection. */
  static <Q, R, A> Draft<Q, R> stream(
      MethodDescriptor<Q, R> descriptor,
      StreamHandler<Q, R> handler,
      MethodDescriptor.Marshaller<A> answers,
      StreamHandler<Q, A> encoding) {
    var encoded = descriptor.toBuilder(descriptor.getRequestMarshaller(), answers).build();
    return stream(descriptor, handler, new StreamMethod.Wire<>(encoded, encoding), false);
  }

  private static <Q, R> Draft<Q, R> stream(
      MethodDescriptor<Q, R> descriptor,
      StreamHandler<Q, R> handler,
      StreamMethod.Wire<Q, ?> wire,
      boolean allowedOnLearner) {
    return new Draft<>(
        List.of(),
        (paths, right) ->
            new StreamMethod<>(descriptor, handler, wire, allowedOnLearner, paths, right));
  }

  /** A method whose right is not named yet. */
  record Draft<Q, R>(List<String> paths, BiFunction<List<String>, Right, ApiMethod<Q, R>> method) {
    /** Where the gateway has it, below /v3/. */
    public Draft<Q, R> path(String path) {
      return new Draft<>(Stream.concat(paths.stream(), Stream.of(path)).toList(), method);
    }

    public ApiMethod<Q, R> needs(Right right) {
      return method.apply(paths, right);
    }
  }
}
