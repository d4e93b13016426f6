package dev.keelson.server.api.call;

import io.grpc.MethodDescriptor;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * A method with one request and one answer.
 *
 * @param allowedOnLearner P2: which requests a learner may answer
 * @param encoding the same for a connection, if its service encodes those answers itself
 */
public record UnaryMethod<Q, R>(
    MethodDescriptor<Q, R> descriptor,
    Predicate<Q> allowedOnLearner,
    UnaryHandler<Q, R> handler,
    List<String> paths,
    Right right,
    Optional<UnaryMethod<Q, ?>> encoding)
    implements ApiMethod<Q, R> {}
