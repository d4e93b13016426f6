package dev.keelson.server.api.call;

/**
 * What all calls of a client port share.
 *
 * @param maxMessageBytes of one request; more is refused as etcd's gRPC library does (P1)
 */
public record CallEnvironment(
    CallGate gate,
    MemoryBudget memoryBudget,
    ReadPool readPool,
    CallFailures failures,
    SlowCalls slowCalls,
    OpenStreams streams,
    CallMeasures measures,
    Access access,
    int maxMessageBytes) {}
