package dev.keelson.client;

import dev.keelson.api.status.StatusCode;
import java.time.Duration;

/**
 * The outcome of a completed call.
 *
 * @param method the full gRPC method name
 * @param endpoint the endpoint of the last attempt, or an empty string if there was none
 * @param code {@code OK}, or the status code of the failure
 * @param indefinite whether the call failed but may have modified the store
 * @param attempts the number of attempts, including attempts that could not be sent
 * @param duration the duration of the call, including retries
 */
public record CallReport(
    String method,
    String endpoint,
    StatusCode code,
    boolean indefinite,
    int attempts,
    Duration duration) {}
