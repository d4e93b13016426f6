/** Service discovery for gRPC, compatible with etcd's resolver for Go. */
@NullMarked
package dev.keelson.client.grpc;

import org.jspecify.annotations.NullMarked;
