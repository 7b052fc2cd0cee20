/** The {@code grpc_server} plugin, which sets the limits of DNS over gRPC listeners. */
@NullMarked
package dev.portolan.dns.plugin.grpc_server;

import org.jspecify.annotations.NullMarked;
