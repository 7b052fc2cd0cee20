/**
 * The TLS listener that the Kubernetes API server and the gRPC server both use, with its address,
 * certificate, authentication and flow control settings.
 */
@NullMarked
package dev.portolan.api.listener;

import org.jspecify.annotations.NullMarked;
