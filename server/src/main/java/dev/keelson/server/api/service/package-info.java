/**
 * The gRPC services. Each validates a request, reads the store or proposes a Raft entry, and sends
 * the response.
 */
@NullMarked
package dev.keelson.server.api.service;

import org.jspecify.annotations.NullMarked;
