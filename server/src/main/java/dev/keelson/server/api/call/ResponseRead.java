package dev.keelson.server.api.call;

import dev.keelson.storage.mvcc.ReadMemory;
import dev.keelson.storage.mvcc.ReadView;
import java.util.function.BiFunction;
import java.util.function.ToLongFunction;

/**
 * A read whose result a stream will send.
 *
 * @param expectedBytes an estimate of the result, or 0 if it is usually small. Such a read starts
 *     without waiting, and is repeated if there is no memory for its result
 * @param read takes from the given memory whatever it loads without a limit of its own
 * @param size the heap that a result takes
 */
public record ResponseRead<T>(
    long expectedBytes, BiFunction<ReadView, ReadMemory, T> read, ToLongFunction<T> size) {}
