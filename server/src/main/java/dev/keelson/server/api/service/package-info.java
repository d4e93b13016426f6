/**
 * One class for each gRPC service: it checks a request, reads the store or proposes to the log, and
 * answers.
 */
@NullMarked
package dev.keelson.server.api.service;

import org.jspecify.annotations.NullMarked;
