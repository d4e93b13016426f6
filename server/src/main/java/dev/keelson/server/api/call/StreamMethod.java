package dev.keelson.server.api.call;

import io.grpc.MethodDescriptor;
import java.util.List;

/**
 * A method with a stream of requests or answers.
 *
 * @param wire how it is served to a connection
 * @param allowedOnLearner P2: whether a learner serves it
 */
public record StreamMethod<Q, R>(
    MethodDescriptor<Q, R> descriptor,
    StreamHandler<Q, R> handler,
    Wire<Q, ?> wire,
    boolean allowedOnLearner,
    List<String> paths,
    Right right)
    implements ApiMethod<Q, R> {
  /** The same method, perhaps with answers that its service has encoded. */
  public record Wire<Q, A>(MethodDescriptor<Q, A> descriptor, StreamHandler<Q, A> handler) {}
}
