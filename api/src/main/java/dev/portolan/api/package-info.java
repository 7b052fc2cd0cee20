/**
 * Portolan's client-facing servers: a Kubernetes API over any resource store, for kubectl, Helm and
 * informers, and the gRPC APIs. Start with {@code ApiServer}.
 */
@NullMarked
package dev.portolan.api;

import org.jspecify.annotations.NullMarked;
