/**
 * The gRPC APIs: placement ({@code portolan.placement.v1}), state streaming ({@code
 * portolan.replica.v1}), control cluster membership ({@code portolan.nodes.v1}) and backups ({@code
 * portolan.backup.v1}), plus the standard health and reflection services. They use TLS and the same
 * authentication as the Kubernetes API. Start with {@code GrpcApiServer}.
 */
@NullMarked
package dev.portolan.api.grpc;

import org.jspecify.annotations.NullMarked;
