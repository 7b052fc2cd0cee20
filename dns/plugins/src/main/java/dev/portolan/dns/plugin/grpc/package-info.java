/** The {@code grpc} plugin, which proxies queries to upstream resolvers over gRPC. */
@NullMarked
package dev.portolan.dns.plugin.grpc;

import org.jspecify.annotations.NullMarked;
